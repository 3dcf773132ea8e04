package io.dotkv.telemetry.metrics;

import com.google.common.collect.Maps;
import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.api.metrics.Meter;
import io.opentelemetry.api.metrics.ObservableDoubleMeasurement;
import io.opentelemetry.api.metrics.ObservableMeasurement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The metrics that are read from one snapshot. */
final class SnapshotMetrics<T> {
    private final Meter meter;
    private final List<ObservableMeasurement> instruments = new ArrayList<>();
    private final List<Consumer<T>> readers = new ArrayList<>();

    /** Metrics with one series for each item of a snapshot. */
    final class Each<I> {
        private final Function<T, Map<Attributes, I>> items;

        private Each(Function<T, Map<Attributes, I>> items) {
            this.items = items;
        }

        Each<I> gauge(String name, String unit, String help, ToDoubleFunction<I> value) {
            return add(
                    meter.gaugeBuilder(name).setUnit(unit).setDescription(help).buildObserver(), value);
        }

        Each<I> counter(String name, String unit, String help, ToDoubleFunction<I> total) {
            return add(
                    meter.counterBuilder(name)
                            .ofDoubles()
                            .setUnit(unit)
                            .setDescription(help)
                            .buildObserver(),
                    total);
        }

        /** A value that is not a number is omitted. */
        private Each<I> add(ObservableDoubleMeasurement instrument, ToDoubleFunction<I> value) {
            instruments.add(instrument);
            readers.add(snapshot -> items.apply(snapshot)
                    .forEach((labels, item) -> instrument.record(value.applyAsDouble(item), labels)));
            return this;
        }
    }

    SnapshotMetrics(Meter meter) {
        this.meter = meter;
    }

    /** Series of the whole snapshot, without labels. */
    Each<T> whole() {
        return part(snapshot -> snapshot);
    }

    /** Series of a part of it, without labels. */
    <I> Each<I> part(Function<T, I> part) {
        return new Each<>(snapshot -> Map.of(Attributes.empty(), part.apply(snapshot)));
    }

    /** Series whose label is the key in a map. */
    <K, I> Each<I> by(String label, Function<T, Map<K, I>> items) {
        return new Each<>(snapshot -> items.apply(snapshot).entrySet().stream()
                .collect(Collectors.toMap(item -> Metrics.label(label, item.getKey()), Map.Entry::getValue)));
    }

    /** Series whose labels follow from their items. */
    <I> Each<I> labelled(Function<I, Attributes> labels, Function<T, List<I>> items) {
        return new Each<>(snapshot -> Maps.uniqueIndex(items.apply(snapshot), labels::apply));
    }

    /** Series whose label is the index in a list. */
    <I> Each<I> byIndex(String label, Function<T, List<I>> items) {
        return by(
                label,
                items.andThen(list -> Maps.toMap(IntStream.range(0, list.size()).iterator(), list::get)));
    }

    void onCollection(Runnable callback) {
        meter.batchCallback(
                callback, instruments.getFirst(), instruments.stream().skip(1).toArray(ObservableMeasurement[]::new));
    }

    void record(T snapshot) {
        readers.forEach(reader -> reader.accept(snapshot));
    }
}
