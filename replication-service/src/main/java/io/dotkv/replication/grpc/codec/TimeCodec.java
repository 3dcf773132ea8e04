package io.dotkv.replication.grpc.codec;

import com.google.protobuf.Duration;
import com.google.protobuf.Timestamp;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Converts instants and durations between messages and milliseconds. */
public final class TimeCodec {
    private static final long MOST_TTL_SECONDS = 100L * 366 * 24 * 3600;
    private static final long LAST_SECOND = 253_402_300_799L;

    private TimeCodec() {}

    static long millis(Timestamp time) {
        return time.getSeconds() * 1000 + time.getNanos() / 1_000_000;
    }

    /** An instant of a request. */
    public static long millis(String field, Timestamp time, RequestCheck check) {
        if (time.getSeconds() < 1 || time.getSeconds() > LAST_SECOND || time.getNanos() < 0) {
            check.wrong(field, "must be after the start of 1970, such as \"2030-01-01T00:00:00Z\"");
        }
        return millis(time);
    }

    /** A duration of a request. */
    public static long millis(String field, Duration span, RequestCheck check) {
        long millis = span.getSeconds() * 1000 + span.getNanos() / 1_000_000;
        if (span.getSeconds() < 0 || span.getSeconds() > MOST_TTL_SECONDS || millis < 1) {
            check.wrong(field, "must be from 1 ms to 100 years, such as \"30s\"");
        }
        return millis;
    }

    /** When a write expires that has one of these fields; 0 if it has none. */
    public static long expiry(
            @Nullable Duration ttl, @Nullable Timestamp at, LongSupplier wallMillis, RequestCheck check) {
        if (ttl != null && at != null) {
            check.wrong("ttl", "cannot be set together with expires_at");
        }
        if (ttl != null) {
            return wallMillis.getAsLong() + millis("ttl", ttl, check);
        }
        return at == null ? 0 : millis("expires_at", at, check);
    }
}
