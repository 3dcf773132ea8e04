package io.dotkv.storage.cache;

import io.dotkv.commands.key.ObjectVerbs;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.collections.ElementRows;
import io.dotkv.kernel.ports.Clock;
import io.dotkv.kernel.types.ElementLeaves;
import io.dotkv.kernel.types.LargeCollections;
import io.dotkv.storage.api.CacheRule;
import io.dotkv.storage.api.CacheSize;
import io.dotkv.storage.api.Partitioning;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.engine.View;
import io.dotkv.storage.cache.CacheWalk.CachedKey;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The keys of one database in the partitions whose commands this storage runs. A round walks over these keys to measure
 * and rank them. The <i>rank</i> of a key is a number by the eviction policy, such as the time of its last use for LRU.
 * If the keys exceed their part of the database's memory limit, the round walks over them again to pick the keys with
 * the lowest ranks for eviction. One thread at a time makes the steps of a round.
 */
final class CacheShare {
    private static final int PAGE_KEYS = 1_024;
    private static final long PAGE_BYTES = 2 << 20;
    private static final int TIME_BITS = 48;

    private final CacheRule limit;
    private final SortedSet<PartitionId> partitions;
    private final Partitioning partitioning;
    private final View view;
    private final UseTable uses;
    private final CacheBudget budget;
    private @Nullable Round round;

    /** The size of each partition at the last measurement, less what was evicted since. */
    private final SortedMap<PartitionId, CacheSize> sizes = new TreeMap<>();

    CacheShare(CacheRule limit, Requests.ChooseVictims request, Partitioning partitioning, View view, UseTable uses) {
        this.limit = limit;
        this.partitions = request.partitions();
        this.partitioning = partitioning;
        this.view = view;
        this.uses = uses;
        this.budget = new CacheBudget(roomIn(request));
    }

    /**
     * Tells the budget, which decides when a round is due and how much it must evict, how large the database's keys are
     * at the other storages.
     */
    void follow(Requests.ChooseVictims request) {
        budget.follow(roomIn(request));
    }

    private CacheRoom roomIn(Requests.ChooseVictims request) {
        int sharing = Math.max(request.sharing(), partitions.size());
        long limitBytes = (long) ((double) limit.maxBytes() * sharing / partitioning.partitions());
        return new CacheRoom(
                limit.maxBytes() == 0 ? CacheRoom.UNLIMITED : Math.min(limitBytes, CacheRoom.UNLIMITED),
                partitions.size(),
                sharing,
                request.others().stream()
                        .filter(other -> other.rule().equals(limit))
                        .toList());
    }

    /** Any thread. */
    synchronized SortedMap<PartitionId, CacheSize> sizes() {
        return new TreeMap<>(sizes);
    }

    /** Notes that a picked key has been evicted. Any thread. */
    synchronized void evicted(PartitionId partition, long bytes) {
        budget.freed(bytes);
        sizes.computeIfPresent(partition, (_, size) -> size.plus(sizeOf(0, -Math.min(bytes, size.evictableBytes()))));
    }

    private synchronized void measured(SortedMap<PartitionId, CacheSize> newest) {
        sizes.putAll(newest);
    }

    /** A difference, to be added to the size of a partition. <i>Pinned</i> keys may not be evicted. */
    private CacheSize sizeOf(long pinnedBytes, long evictableBytes) {
        return new CacheSize(limit, 0, pinnedBytes, evictableBytes);
    }

    boolean isFor(CacheRule wanted, SortedSet<PartitionId> served, Partitioning present) {
        return partitioning.equals(present) && limit.equals(wanted) && partitions.equals(served);
    }

    CacheRule.Ranking ranking() {
        return limit.ranking();
    }

    CacheBudget budget() {
        return budget;
    }

    /**
     * Whether the keys that may not be evicted exceed the limit by themselves. If the policy evicts nothing, and the
     * limit is no more than the overhead of one stored value, no key fits. That is known without a measurement.
     */
    boolean isExhausted() {
        return budget.isExhausted()
                || (ranking() == CacheRule.Ranking.NONE
                        && limit.maxBytes() > 0
                        && limit.maxBytes() <= ObjectVerbs.OVERHEAD_BYTES);
    }

    boolean covers(Key key) {
        return partitions.size() == partitioning.partitions() || partitions.contains(partitioning.partitionOf(key));
    }

    /** Begins a round if one is due, and returns whether a round is under way. */
    boolean hasWork(int fullness, long nowNanos) {
        if (round == null && budget.begins(ranking() == CacheRule.Ranking.NONE ? 0 : fullness, nowNanos)) {
            round = new Round(nowNanos);
        }
        return round != null;
    }

    /** Makes the next step of the round, and returns the keys that it has picked. */
    List<CachedKey> step(Clock clock, FarGaps gaps) {
        return Objects.requireNonNull(round).step(clock, gaps);
    }

    /**
     * A key with a type that Redis lacks may not be evicted, because it was not written as a cache entry. Neither may a
     * key that commands do not accept ({@code mayOwn}), such as a very long one.
     *
     * <p>A key <i>follows a gap</i> if it has a leaf from another region, and this replica lacks an earlier event of
     * that leaf's actor. Such a key stays too, because an older element that is still on its way would outlive the
     * eviction.
     */
    private boolean isEvictable(CachedKey found) {
        for (Leaf leaf : found.leaves()) {
            if ((ElementLeaves.kindOf(leaf) == null && LargeCollections.headOf(leaf) == null)
                    || (limit.needsExpiry() && leaf.expiresMillis() == 0)) {
                return false;
            }
        }
        return ranking() != CacheRule.Ranking.NONE && !found.followsAGap() && ElementRows.mayOwn(found.key());
    }

    private final class Round {
        private final long seed;
        private final RankHistogram ranks = new RankHistogram();
        private final SortedMap<PartitionId, CacheSize> seen = new TreeMap<>();
        private CacheWalk walk;
        private RankHistogram.@Nullable Cutoff cutoff;
        private long bytes;
        private long pageBytes;

        Round(long seed) {
            this.seed = seed;
            this.walk = newWalk();
            partitions.forEach(partition -> seen.put(partition, new CacheSize(limit, 1, 0, 0)));
        }

        /** Of keys with equal ranks, the walk picks the first ones. So each round begins at another partition. */
        private CacheWalk newWalk() {
            List<PartitionId> order = new ArrayList<>(partitions);
            Collections.rotate(order, UseTable.scramble(seed));
            return new CacheWalk(view, limit.database(), order);
        }

        List<CachedKey> step(Clock clock, FarGaps gaps) {
            long nowMillis = clock.wallMillis();
            if (cutoff != null) {
                return pick(cutoff, nowMillis, gaps);
            } else if (walk.step(nowMillis, gaps, found -> measure(found, nowMillis))) {
                long excess = budget.measured(bytes, ranks.totalBytes(), clock.monotonicNanos());
                measured(seen);
                cutoff = ranks.lowest(excess);
                walk = newWalk();
                round = excess > 0 ? this : null;
            } else {
                budget.walked(bytes);
            }
            return List.of();
        }

        private boolean measure(CachedKey found, long nowMillis) {
            bytes += found.bytes();
            boolean mayGo = isEvictable(found);
            if (mayGo) {
                ranks.add(rankOf(found, nowMillis), found.bytes());
            }
            seen.merge(found.partition(), mayGo ? sizeOf(0, found.bytes()) : sizeOf(found.bytes(), 0), CacheSize::plus);
            return true;
        }

        private List<CachedKey> pick(RankHistogram.Cutoff lowest, long nowMillis, FarGaps gaps) {
            List<CachedKey> picked = new ArrayList<>();
            pageBytes = 0;
            boolean hasEnded = walk.step(nowMillis, gaps, found -> {
                if (isEvictable(found) && lowest.takes(rankOf(found, nowMillis), found.bytes())) {
                    picked.add(found);
                    pageBytes += found.key().bytes().length() + Leaf.sizeBytes(found.leaves());
                }
                return picked.size() < PAGE_KEYS && pageBytes < PAGE_BYTES;
            });
            round = hasEnded ? null : this;
            return picked;
        }

        private long rankOf(CachedKey found, long nowMillis) {
            return switch (ranking()) {
                case LRU -> uses.of(found.key(), found.leaves(), nowMillis).millis();
                case LFU -> {
                    UseTable.LastUse use = uses.of(found.key(), found.leaves(), nowMillis);
                    yield ((long) use.count() << TIME_BITS) | use.millis();
                }
                case TTL ->
                    found.leaves().stream().mapToLong(Leaf::expiresMillis).max().orElseThrow();
                case RANDOM, NONE -> UseTable.scramble(UseTable.hashOf(found.key()) + seed);
            };
        }
    }
}
