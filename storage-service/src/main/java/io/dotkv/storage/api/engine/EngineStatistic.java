package io.dotkv.storage.api.engine;

import java.util.List;
import java.util.stream.DoubleStream;

/**
 * A figure that an engine keeps of itself, and the metric that shows it.
 *
 * @param name of the metric, which begins with {@code dotkv.engine.}
 * @param unit as OpenTelemetry writes it: {@code By}, {@code s}, or empty
 * @param isCounter whether it only grows
 * @param label empty for one value; else the label that has the index of each value
 */
public record EngineStatistic(
        String name, String unit, String help, boolean isCounter, String label, List<Double> values) {
    public static final String MEMTABLE_SIZE = "dotkv.engine.memtable.size";
    public static final String CACHE_SIZE = "dotkv.engine.cache.size";
    public static final String CACHE_LIMIT = "dotkv.engine.cache.limit";

    public static EngineStatistic gauge(String name, String unit, String help, double value) {
        return new EngineStatistic(name, unit, help, false, "", List.of(value));
    }

    public static EngineStatistic counter(String name, String unit, String help, double total) {
        return new EngineStatistic(name, unit, help, true, "", List.of(total));
    }

    public static EngineStatistic gauges(String name, String unit, String help, String label, DoubleStream values) {
        return new EngineStatistic(
                name, unit, help, false, label, values.boxed().toList());
    }

    /** The same with more in it, if it has this name. For an engine in front of the one that keeps the figure. */
    public EngineStatistic plus(String ofName, long more) {
        return name.equals(ofName)
                ? new EngineStatistic(name, unit, help, isCounter, label, List.of(values.getFirst() + more))
                : this;
    }
}
