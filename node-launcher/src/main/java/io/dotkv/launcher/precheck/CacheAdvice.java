package io.dotkv.launcher.precheck;

import com.google.common.math.LongMath;
import io.dotkv.cli.api.DisplayText;
import io.dotkv.cluster.api.state.EvictionPolicy;
import io.dotkv.launcher.precheck.Findings.Topic;
import io.dotkv.launcher.precheck.RedisUsage.DatabaseUse;
import java.util.List;
import java.util.SortedSet;
import java.util.function.IntFunction;
import java.util.stream.Collectors;

/**
 * Turns the {@code maxmemory} of a Redis into sizes of caches that hold as many keys. Redis has one limit, which counts
 * its own memory. DotKV has one for each database, which counts {@link CacheBytes}.
 *
 * @param caches the databases, at least one
 * @param maxmemory that of Redis, above 0
 */
record CacheAdvice(RedisUsage usage, SortedSet<Integer> caches, long maxmemory) {

    private static final int MIB = 1 << 20;

    /** A cache gets at least this part of its present size as room, so that the import itself evicts nothing. */
    private static final int LEAST_ROOM_PART = 8;

    /** Returns the options, and adds the notes. */
    List<String> options(String wanted) {
        String sizes = "--redis-maxmemory " + forEach(number -> Math.ceilDiv(sizeOf(number), MIB) + "mb");
        if (wanted.equals(EvictionPolicy.NOEVICTION.toString())) {
            note("Redis refuses writes beyond its maxmemory of " + DisplayText.size(maxmemory)
                    + ". The options leave that limit out, since nodes keep their data on disk. To keep it, add "
                    + sizes + ".");
            return List.of();
        }
        String policy = EvictionPolicy.named(wanted).isPresent() ? wanted : wanted.replaceFirst("-.*", "-lru");
        if (!policy.equals(wanted)) {
            note("DotKV lacks the policy " + wanted + ", so the options have " + policy + ".");
        }
        noteOnSizes();
        return List.of("--redis-maxmemory-policy " + forEach(_ -> policy), sizes);
    }

    private void noteOnSizes() {
        if (!usage.hasSource) {
            note("maxmemory counts other bytes in DotKV, for small elements many times as many. The options have the"
                    + " size of Redis. To get one that holds the same keys, also name the server or its RDB file.");
        } else if (presentBytes() + roomBytes() > maxmemory) {
            note("the present keys will count as " + DisplayText.size(presentBytes())
                    + " in DotKV, so the options have more than the maxmemory of " + DisplayText.size(maxmemory) + ".");
        }
        if (caches.size() > 1) {
            note(
                    "each database is a cache of its own in DotKV. The options give each what its keys need, and divide the"
                            + " rest, half evenly and half by the present sizes. Leave out a database that must lose nothing.");
        }
    }

    private void note(String sentence) {
        usage.notes.add(Topic.SETTING, sentence);
    }

    private String forEach(IntFunction<String> value) {
        return caches.stream().map(number -> number + "=" + value.apply(number)).collect(Collectors.joining(","));
    }

    private long presentBytes(int database) {
        return usage.databases().getOrDefault(database, DatabaseUse.NONE).cacheBytes();
    }

    private long presentBytes() {
        return caches.stream().mapToLong(this::presentBytes).sum();
    }

    /**
     * The limit grows by the factor by which the present keys do. The memory of an empty server is part of its use, so
     * a few keys, which say little of the later ones, leave the limit as it is.
     */
    private long roomBytes() {
        long present = presentBytes();
        double growth = usage.usedMemoryBytes <= 0 ? 1 : Math.max(1, (double) present / usage.usedMemoryBytes);
        return Math.max((long) (growth * maxmemory) - present, present / LEAST_ROOM_PART);
    }

    private long sizeOf(int database) {
        double bySize = (1.0 + presentBytes(database)) / (caches.size() + presentBytes());
        double part = (1.0 / caches.size() + bySize) / 2;
        return Math.max(1, LongMath.saturatedAdd(presentBytes(database), (long) (part * roomBytes())));
    }
}
