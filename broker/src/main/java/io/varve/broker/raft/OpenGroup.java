// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.raft;

import java.util.Optional;
import org.apache.ratis.thirdparty.io.netty.channel.SingleThreadEventLoop;

/// A group that is open on this broker, as requests of other brokers find it.
///
/// @param memory holds its entries until they are flushed
/// @param lineThread empty when its log thread cannot carry lines
record OpenGroup(
        RaftInbox inbox, ReceivedBytes.Share memory, Optional<SingleThreadEventLoop> lineThread) {}
