package io.dotkv.cli.keys;

import com.google.protobuf.Timestamp;
import com.google.protobuf.util.Durations;
import io.dotkv.cli.api.UsageException;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** When what is written expires. */
public final class ExpiryOptions {
    @Option(names = "--ttl", paramLabel = "TIME", description = "Expire after this time: 30s, 2h, 7d.")
    private @Nullable Duration ttl;

    @Option(
            names = "--expires-at",
            paramLabel = "INSTANT",
            description = "Expire at this instant: 2030-01-31T12:00:00Z.")
    private @Nullable OffsetDateTime at;

    public boolean isGiven() {
        return ttl != null || at != null;
    }

    /** Sets the field of a request for the option that was given. */
    public void set(Consumer<com.google.protobuf.Duration> setTtl, Consumer<Timestamp> setExpiresAt) {
        UsageException.refuse(ttl != null && at != null, "give either --ttl or --expires-at");
        if (ttl != null) {
            setTtl.accept(Durations.fromMillis(ttl.toMillis()));
        } else if (at != null) {
            setExpiresAt.accept(Timestamp.newBuilder()
                    .setSeconds(at.toEpochSecond())
                    .setNanos(at.getNano())
                    .build());
        }
    }
}
