package io.dotkv.telemetry.live;

import io.dotkv.replication.api.ScrubSettings;
import io.dotkv.replication.local.LocalReplication;
import java.time.Duration;
import java.util.function.LongSupplier;

/** Registers the live settings of the replication layer. */
public final class ReplicationLimits {
    private ReplicationLimits() {}

    /** Registers the limits of admission and of the background scrub. */
    public static void register(
            LiveSettings live, LocalReplication layer, InitialSettings initial, ScrubSettings scrub) {
        int most = InitialSettings.MAX_COUNT;
        live.number(
                "max-requests", "Requests coordinated at once.", initial.maxRequests(), 1, most, layer::limitRequests);
        live.number("max-scans", "Scans coordinated at once.", initial.maxScans(), 1, most, layer::limitScans);
        live.number(
                "scrub-kib-per-second",
                "Read limit of the background scrub.",
                scrub.bytesPerSecond() / 1024,
                1,
                Integer.MAX_VALUE,
                kib -> layer.limitScrub(kib * 1024));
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
