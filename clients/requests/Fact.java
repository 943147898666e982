// SPDX-License-Identifier: Apache-2.0

/// What can be true around a difference. A line of `differences` names one after `when`, so that it
/// excuses no more than its reason says.
enum Fact {
    /// Kafka's answer ends with a part of a batch.
    CUT,
    /// The topic is one of the coordinators'.
    INTERNAL_TOPIC,
    /// Both answer with an error in this place.
    FAILED,
    /// Kafka's value of a config is not set for the topic.
    DEFAULT,
    /// The request asks for the end of what is uploaded: timestamp -5 or -6.
    UPLOAD_ASKED,
    /// Kafka appended the batch before this request was sent.
    APPENDED_EARLIER,
    /// Kafka's last stable offset is below the log start, and Varve's is the log start.
    STABLE_AT_START,
    /// The aborted transaction begins behind the last record of Kafka's answer.
    BEHIND_RECORDS
}
