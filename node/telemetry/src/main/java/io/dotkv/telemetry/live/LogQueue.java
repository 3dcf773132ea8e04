package io.dotkv.telemetry.live;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.AsyncAppenderBase;

/**
 * Writes the log of a node on a thread of its own, so that a slow reader of standard error cannot stop the node. Lines
 * that find no room are dropped, and a warning before the next line has their number. A quarter of the queue is kept
 * for warnings and errors.
 *
 * <p>Threading: any thread; only {@link #stop} waits, for a limited time.
 */
public final class LogQueue extends AsyncAppenderBase<ILoggingEvent> {
    static final int LINES = 4096;

    private static final int FLUSH_MILLIS = 3_000;

    private final Logger logger;
    private final Object stopping = new Object();
    private long dropped;
    private long reported;

    private LogQueue(Logger logger) {
        this.logger = logger;
    }

    /** Goes before the appender {@code stderr}. A Logback configuration without one is left alone. */
    public static LogQueue install() {
        return install(LogLevels.context().getLogger(Logger.ROOT_LOGGER_NAME));
    }

    /** The same for the appender of another logger than the root. */
    public static LogQueue install(Logger logger) {
        LogQueue queue = new LogQueue(logger);
        Appender<ILoggingEvent> stderr = logger.getAppender("stderr");
        if (stderr != null) {
            queue.setName("log");
            queue.setContext(logger.getLoggerContext());
            queue.setQueueSize(LINES);
            queue.setNeverBlock(true);
            queue.setMaxFlushTime(FLUSH_MILLIS);
            queue.addAppender(stderr);
            queue.start();
            logger.addAppender(queue);
            logger.detachAppender(stderr);
        }
        return queue;
    }

    @Override
    protected void append(ILoggingEvent event) {
        // The arguments may change later, and their toString may take locks.
        event.prepareForDeferredProcessing();
        synchronized (this) {
            if (getRemainingCapacity() <= (event.getLevel().isGreaterOrEqual(Level.WARN) ? 1 : LINES / 4)) {
                dropped++;
                return;
            }
            if (dropped > reported) {
                String message =
                        "The log lacks " + (dropped - reported) + " lines: standard error was read too slowly.";
                Logger own = logger.getLoggerContext().getLogger(LogQueue.class);
                super.append(new LoggingEvent(Logger.FQCN, own, Level.WARN, message, null, null));
                reported = dropped;
            }
            super.append(event);
        }
    }

    /** Writes the lines that wait. A second caller waits for the first, so the process does not end meanwhile. */
    @Override
    public void stop() {
        synchronized (stopping) {
            super.stop();
        }
    }

    /** How many lines were dropped since the start. */
    public synchronized long dropped() {
        return dropped;
    }
}
