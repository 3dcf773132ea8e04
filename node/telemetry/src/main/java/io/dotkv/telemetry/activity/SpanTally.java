package io.dotkv.telemetry.activity;

import io.dotkv.cluster.api.Agreement;
import io.dotkv.cluster.api.layout.Layout;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.DatabaseKeys;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.PartitionRule;
import io.dotkv.kernel.RedisSlots;
import io.dotkv.kernel.ports.Clock;
import io.dotkv.proto.node.v1.RequestCounts;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Counts the writing programs whose keys the rule of their database does not keep in one partition. It logs the first
 * of a database, and warns once more when the cluster has grown. A program costs at most one checksum for each key, and
 * takes no lock. Any thread.
 */
public final class SpanTally {
    private static final Logger LOG = LoggerFactory.getLogger(SpanTally.class);

    /** Advice ends by itself when the programs have been changed or moved. */
    static final long RECENT_NANOS = TimeUnit.HOURS.toNanos(1);

    private final Clock clock;
    private final List<SpanCount> overSlots = forEachDatabase(PartitionRule.DATABASE);
    private final List<SpanCount> overKeys = forEachDatabase(PartitionRule.SLOT);
    private volatile @Nullable PartitionShape shape;
    private volatile @Nullable Layout followed;

    /** The programs of one database that the same rule would keep together. */
    private static final class SpanCount {
        final PartitionRule remedy;
        final LongAdder count = new LongAdder();
        final AtomicBoolean hasInformed = new AtomicBoolean();
        final AtomicBoolean hasWarned = new AtomicBoolean();
        volatile long lastNanos;

        SpanCount(PartitionRule remedy) {
            this.remedy = remedy;
        }
    }

    SpanTally(Clock clock) {
        this.clock = clock;
    }

    private static List<SpanCount> forEachDatabase(PartitionRule remedy) {
        return Stream.generate(() -> new SpanCount(remedy))
                .limit(DatabaseKeys.COUNT)
                .toList();
    }

    /** Nothing is counted before the first call. One call at a time. */
    public void follow(Agreement agreed) {
        if (!Objects.equals(agreed.layout(), followed)) {
            followed = agreed.layout();
            follow(PartitionShape.of(agreed));
        }
    }

    void follow(PartitionShape newest) {
        shape = newest;
    }

    /** A writing program has ended. A name can come several times. */
    public void ran(int database, Iterable<Bytes> names) {
        PartitionShape now = shape;
        SpanCount spans = now == null || !now.divides(database)
                ? null
                : spansOf(database, now.rules().of(database), names);
        if (now == null || spans == null) {
            return;
        }
        spans.lastNanos = clock.monotonicNanos();
        spans.count.increment();
        AtomicBoolean hasLogged = now.isSpread() ? spans.hasWarned : spans.hasInformed;
        if (!hasLogged.get() && hasLogged.compareAndSet(false, true)) {
            LOG.atLevel(now.isSpread() ? Level.WARN : Level.INFO)
                    .log("{}", AdviceText.ofPrograms(database, spans.remedy, now));
        }
    }

    private @Nullable SpanCount spansOf(int database, PartitionRule rule, Iterable<Bytes> names) {
        Bytes first = null;
        int slot = -1;
        for (Bytes name : names) {
            if (Objects.equals(name, first) || name.startsWith(Key.RESERVED)) {
                continue;
            }
            if (first == null) {
                first = name;
                continue;
            }
            slot = slot < 0 ? RedisSlots.of(first.array()) : slot;
            if (RedisSlots.of(name.array()) != slot) {
                return overSlots.get(database);
            }
        }
        return slot >= 0 && rule == PartitionRule.KEY ? overKeys.get(database) : null;
    }

    /** The programs since the start, for each database that had any. */
    public SortedMap<Integer, Long> totals() {
        SortedMap<Integer, Long> totals = new TreeMap<>();
        for (int database = 0; database < DatabaseKeys.COUNT; database++) {
            long total = overSlots.get(database).count.sum()
                    + overKeys.get(database).count.sum();
            if (total > 0) {
                totals.put(database, total);
            }
        }
        return totals;
    }

    RequestCounts addTo(RequestCounts counts) {
        return counts.toBuilder()
                .addAllDatabasesSpanningSlots(recentIn(overSlots))
                .addAllDatabasesSpanningKeys(recentIn(overKeys))
                .build();
    }

    private List<Integer> recentIn(List<SpanCount> all) {
        long nowNanos = clock.monotonicNanos();
        return IntStream.range(0, all.size())
                .filter(database ->
                        all.get(database).count.sum() > 0 && nowNanos - all.get(database).lastNanos < RECENT_NANOS)
                .boxed()
                .toList();
    }
}
