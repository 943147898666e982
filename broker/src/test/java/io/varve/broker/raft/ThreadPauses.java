// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.raft;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;

/// Pauses threads of one group where Ratis or the package `raft` asks its logger something. These
/// calls stand between most checks and their acts, so the product needs no hooks.
///
/// Other groups in the process are left alone: a thread counts if its name has the group's bits.
/// Thread-safe.
final class ThreadPauses extends TurboFilter implements AutoCloseable {
    /// SLF4J gives out a stand-in while another thread sets the logging up.
    private final LoggerContext loggers =
            (LoggerContext)
                    RealGroup.await("logging is set up")
                            .until(
                                    LoggerFactory::getILoggerFactory,
                                    LoggerContext.class::isInstance);

    private final String peerBits;
    private final Point point;

    /// Called on the thread that has reached a logger; pauses it by not returning.
    interface Point {
        /// @param text null where the code only asks for the level
        void reached(String logger, String text);
    }

    private ThreadPauses(String peerBits, Point point) {
        this.peerBits = peerBits;
        this.point = point;
    }

    static ThreadPauses of(RealGroup group, Point point) {
        ThreadPauses pauses = new ThreadPauses(group.peerBits, point);
        pauses.start();
        pauses.loggers.addTurboFilter(pauses);
        return pauses;
    }

    @Override
    public FilterReply decide(
            Marker marker,
            ch.qos.logback.classic.Logger logger,
            ch.qos.logback.classic.Level level,
            String text,
            Object[] arguments,
            Throwable error) {
        String name = logger.getName();
        if ((name.startsWith("org.apache.ratis.server") || name.startsWith("io.varve.broker.raft"))
                && Thread.currentThread().getName().contains(peerBits)) {
            point.reached(name, text);
        }
        return FilterReply.NEUTRAL;
    }

    @Override
    public void close() {
        loggers.getTurboFilterList().remove(this);
    }
}
