package io.dotkv.cli.keys;

import io.dotkv.cli.api.UsageException;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.function.Function;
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

    /** What the function for the given option makes of it; nothing if neither is given. */
    public <T> Optional<T> apply(Function<Duration, T> after, Function<Instant, T> until) {
        UsageException.refuse(ttl != null && at != null, "give either --ttl or --expires-at");
        if (ttl != null) {
            return Optional.of(after.apply(ttl.truncatedTo(ChronoUnit.MILLIS)));
        }
        return Optional.ofNullable(at).map(OffsetDateTime::toInstant).map(until);
    }
}
