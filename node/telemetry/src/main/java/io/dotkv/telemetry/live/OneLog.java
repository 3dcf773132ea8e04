package io.dotkv.telemetry.live;

import java.util.logging.Formatter;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogManager;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import org.slf4j.LoggerFactory;

/**
 * Forwards {@code java.util.logging}, which gRPC and Netty use, to the log of the program. {@code logback.xml} then
 * determines levels and format.
 */
public final class OneLog extends Handler {
    /** Held, because a logger that nobody holds forgets its level. */
    private static final Logger ROOT = LogManager.getLogManager().getLogger("");

    /** So a call ends whose caller goes away while it is answered. It says nothing about this process. */
    private static final String STREAM_ERROR = "Stream Error";

    /** Strangers can make the transport warn as often as they like. */
    private static final int PER_MINUTE = 30;

    private final Formatter formatter = new SimpleFormatter();

    private long minute;
    private int records;

    private OneLog() {}

    /** Begins; in place of whatever took the records before. */
    public static void install() {
        for (Handler handler : ROOT.getHandlers()) {
            ROOT.removeHandler(handler);
        }
        ROOT.addHandler(new OneLog());
        // What is below would be made, handed over, and dropped there.
        ROOT.setLevel(Level.INFO);
    }

    @Override
    public void publish(LogRecord record) {
        if (!STREAM_ERROR.equals(record.getMessage())
                && !hasRoom(record.getInstant().getEpochSecond() / 60)) {
            return;
        }
        String name = record.getLoggerName();
        LoggerFactory.getLogger(name == null ? "java.util.logging" : name)
                .atLevel(
                        STREAM_ERROR.equals(record.getMessage())
                                ? org.slf4j.event.Level.DEBUG
                                : levelOf(record.getLevel()))
                .setCause(record.getThrown())
                .log("{}", formatter.formatMessage(record));
    }

    private synchronized boolean hasRoom(long now) {
        records = now == minute ? records + 1 : 1;
        minute = now;
        return records <= PER_MINUTE;
    }

    private static org.slf4j.event.Level levelOf(Level level) {
        if (level.intValue() >= Level.SEVERE.intValue()) {
            return org.slf4j.event.Level.ERROR;
        }
        if (level.intValue() >= Level.WARNING.intValue()) {
            return org.slf4j.event.Level.WARN;
        }
        return level.intValue() >= Level.INFO.intValue() ? org.slf4j.event.Level.INFO : org.slf4j.event.Level.DEBUG;
    }

    @Override
    public void flush() {
        // Written at once.
    }

    @Override
    public void close() {
        // Belongs to the program.
    }
}
