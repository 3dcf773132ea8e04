package io.dotkv.telemetry.live;

import io.dotkv.replication.api.ScrubSettings;
import java.time.Duration;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/** Registers the live settings of the replication layer. */
public final class ReplicationLimits {
    private ReplicationLimits() {}

    /** Registers the limits of admission and of the background scrub, each with who is told its new values. */
    public static void register(
            LiveSettings live,
            InitialSettings initial,
            ScrubSettings scrub,
            LongConsumer requests,
            LongConsumer scans,
            LongConsumer scrubBytes) {
        int most = InitialSettings.MAX_COUNT;
        live.number("max-requests", "Requests coordinated at once.", initial.maxRequests(), 1, most, requests);
        live.number("max-scans", "Scans coordinated at once.", initial.maxScans(), 1, most, scans);
        live.number(
                "scrub-kib-per-second",
                "Read limit of the background scrub.",
                scrub.bytesPerSecond() / 1024,
                1,
                Integer.MAX_VALUE,
                kib -> scrubBytes.accept(kib * 1024));
    }

    /** Registers the default deadline; its value in milliseconds. */
    public static LongSupplier defaultDeadline(LiveSettings live, Duration initial) {
        return live.number(
                "default-deadline-ms",
                "Deadline of requests that have none.",
                initial.toMillis(),
                1,
                Integer.MAX_VALUE);
    }

    /** Registers the maximum deadline; its value in milliseconds. */
    public static LongSupplier maxDeadline(LiveSettings live, Duration initial) {
        return live.number(
                "max-deadline-ms", "Maximum deadline of a request.", initial.toMillis(), 1, Integer.MAX_VALUE);
    }
}
