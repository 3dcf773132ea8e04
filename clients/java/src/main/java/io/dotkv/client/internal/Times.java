package io.dotkv.client.internal;

import com.google.protobuf.Timestamp;
import java.time.Duration;
import java.time.Instant;

/** Converts between the times of Java and those of messages. Nodes check their ranges. */
public final class Times {
    private Times() {}

    public static Instant instant(Timestamp time) {
        return Instant.ofEpochSecond(time.getSeconds(), time.getNanos());
    }

    public static Duration duration(com.google.protobuf.Duration duration) {
        return Duration.ofSeconds(duration.getSeconds(), duration.getNanos());
    }

    public static Timestamp message(Instant time) {
        return Timestamp.newBuilder()
                .setSeconds(time.getEpochSecond())
                .setNanos(time.getNano())
                .build();
    }

    /** In a message, seconds and nanoseconds have the same sign. */
    public static com.google.protobuf.Duration message(Duration duration) {
        int borrowed = duration.isNegative() && duration.getNano() > 0 ? 1 : 0;
        return com.google.protobuf.Duration.newBuilder()
                .setSeconds(duration.getSeconds() + borrowed)
                .setNanos(duration.getNano() - borrowed * 1_000_000_000)
                .build();
    }
}
