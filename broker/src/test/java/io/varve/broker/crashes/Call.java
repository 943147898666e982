// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.crashes;

/// When a client sent a request, and when it learned of its success. A request without an answer
/// may or may not have taken effect. Thread-safe.
final class Call {
    volatile Moment asked = Moment.NEVER;
    volatile Moment acknowledged = Moment.NEVER;

    void inherit() {
        asked = Moment.BEGINNING;
        acknowledged = Moment.BEGINNING;
    }

    boolean isAcknowledged() {
        return !acknowledged.equals(Moment.NEVER);
    }

    @Override
    public String toString() {
        return "asked=" + text(asked) + ", acknowledged=" + text(acknowledged);
    }

    private static String text(Moment moment) {
        return moment.equals(Moment.NEVER) ? "never" : moment.position() + "@" + moment.time();
    }
}
