package io.dotkv.bench;

import io.dotkv.client.call.Consistency;
import java.time.Duration;
import java.util.Locale;

/**
 * The settings of a benchmark.
 *
 * @param workload which operations
 * @param spread how often each key is chosen
 * @param keyCount how many keys there are
 * @param valueBytes how long each value is
 * @param inFlight how many operations wait for an answer at any time, over all endpoints
 * @param warmUp how long the load runs before it is measured
 * @param duration how long it is measured at most
 * @param operations how many operations are measured at most
 * @param path how operations travel
 * @param consistency how many replicas take part
 * @param timeout for each operation
 */
record BenchSettings(
        Workload workload,
        KeyChooser.Spread spread,
        int keyCount,
        int valueBytes,
        int inFlight,
        Duration warmUp,
        Duration duration,
        long operations,
        Path path,
        Consistency consistency,
        Duration timeout) {
    /** How operations travel. */
    enum Path {
        /** Over one pipeline to each node. */
        STREAM,
        /** Each as a call of its own. */
        UNARY;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }
}
