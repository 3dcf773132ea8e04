package io.dotkv.telemetry.live;

import java.math.BigDecimal;
import java.net.URI;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * How a process logs, traces and admits requests at its start. Most of it can be changed as {@link LiveSettings}.
 *
 * @param maxRequests how many requests it coordinates at once
 * @param maxScans the same for scans
 */
public record InitialSettings(int maxRequests, int maxScans, Logs logs, Traces traces) {
    /** The upper bound of all counts. */
    public static final int MAX_COUNT = 100_000;

    /**
     * What is logged, and how.
     *
     * @param levels none if the log belongs to another program
     */
    public record Logs(LogFormat format, @Nullable LogLevels levels, int slowMillis, int slowPerSecond) {}

    /** What is traced, and where spans are sent. */
    public record Traces(Optional<URI> otlp, BigDecimal ratio, int perSecond) {
        /** Reads a decimal number from 0 to 1. */
        public static BigDecimal parseRatio(String text) {
            if (!text.matches("0(\\.\\d{1,6})?|1(\\.0{1,6})?")) {
                throw new IllegalArgumentException("takes 0 to 1 with up to six decimals, such as 0.01");
            }
            return new BigDecimal(text);
        }
    }
}
