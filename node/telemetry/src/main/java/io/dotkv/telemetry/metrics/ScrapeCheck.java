package io.dotkv.telemetry.metrics;

import io.dotkv.server.connection.OpenConnection;
import org.jspecify.annotations.Nullable;

/** Decides who may read the metrics. Any thread. */
public interface ScrapeCheck {
    /** @param authorization the header of that name */
    boolean admits(OpenConnection connection, @Nullable String authorization);
}
