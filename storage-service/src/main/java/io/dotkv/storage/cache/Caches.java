package io.dotkv.storage.cache;

import com.google.common.base.Suppliers;
import io.dotkv.commands.Argument;
import io.dotkv.commands.Command;
import io.dotkv.commands.CommandId;
import io.dotkv.commands.Executed;
import io.dotkv.commands.Reply;
import io.dotkv.commands.key.ObjectVerbs;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.DatabaseKeys;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.ports.Clock;
import io.dotkv.storage.api.CacheRule;
import io.dotkv.storage.api.CacheSize;
import io.dotkv.storage.api.Execution;
import io.dotkv.storage.api.Partitioning;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.Victims;
import io.dotkv.storage.api.engine.View;
import io.dotkv.storage.cache.CacheWalk.CachedKey;
import io.dotkv.storage.replica.store.NotServedException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The caches of one storage: the databases that have a memory limit. This class is told of commands and writes, and
 * chooses keys to evict, the victims, when the replication layer asks. Without a limit it does nothing, and holds no
 * memory. Any thread.
 */
public final class Caches {
    /**
     * When nobody has asked for victims for this long, the limits no longer delay or refuse writes. Keys are measured
     * and evicted only through such requests, so the writes would otherwise wait for room that nobody makes.
     */
    private static final long LEASE_NANOS = TimeUnit.SECONDS.toNanos(15);

    private final View view;
    private final Clock clock;
    private final Supplier<UseTable> uses;

    /** By database. Replaced as a whole, and empty if there is no limit. */
    private volatile Map<Integer, CacheShare> shares = Map.of();

    private volatile Map<Key, Picked> victims = Map.of();
    private volatile long askedNanos;

    /** Whether a client has asked for an idle time. From then on, uses are noted in all databases. */
    private volatile boolean notesAll;

    /**
     * Whether {@code RESTORE} has ever set a key's idle time or frequency. An idle time that was set overrides the time
     * of the last write in the key's row. So each write must then drop such an idle time from {@link #uses}.
     */
    private volatile boolean hasSetUses;

    private int turn;

    private record Picked(CacheShare share, PartitionId partition, long bytes) {}

    /** @param tableBytes the memory for the last uses of keys, eight bytes each */
    public Caches(View view, Clock clock, long tableBytes) {
        this.view = view;
        this.clock = clock;
        this.uses = Suppliers.memoize(() -> new UseTable(tableBytes, clock.wallMillis()));
    }

    /**
     * Replaces the limits, and makes one step for one of the databases that have work. The work is a walk over the keys
     * of the database that measures them and, if they exceed the limit, a second walk that picks victims. A step
     * continues the present walk for some keys. May block on the disk.
     */
    public synchronized Victims choose(Requests.ChooseVictims request, Partitioning partitioning, FarGaps gaps) {
        askedNanos = clock.monotonicNanos();
        victims = Map.of();
        Map<Integer, CacheShare> wanted = new LinkedHashMap<>();
        SortedMap<Integer, Long> sizes = new TreeMap<>();
        List<CacheShare> busy = new ArrayList<>();
        for (CacheRule limit : request.limits()) {
            CacheShare share = shares.get(limit.database());
            if (share == null || !share.isFor(limit, request.partitions(), partitioning)) {
                share = new CacheShare(limit, request, partitioning, view, uses.get());
            } else {
                share.follow(request);
            }
            wanted.put(limit.database(), share);
            sizes.put(limit.database(), share.budget().sizeBytes());
            if (share.hasWork(request.fullness(), askedNanos)) {
                busy.add(share);
            }
        }
        shares = wanted;
        return new Victims(
                busy.isEmpty() ? List.of() : step(busy.get(Math.floorMod(turn++, busy.size())), gaps),
                !busy.isEmpty(),
                sizes);
    }

    private List<Victims.Victim> step(CacheShare share, FarGaps gaps) {
        List<CachedKey> keys = share.step(clock, gaps);
        Map<Key, Picked> picked = new LinkedHashMap<>();
        keys.forEach(each -> picked.put(each.key(), new Picked(share, each.partition(), each.bytes())));
        victims = picked;
        return keys.stream()
                .map(each -> new Victims.Victim(each.key(), Victims.versionOf(each.leaves())))
                .toList();
    }

    /** The measured sizes of the databases, in the partitions that the last call of {@link #choose} has named. */
    public SortedMap<PartitionId, List<CacheSize>> sizes() {
        SortedMap<PartitionId, List<CacheSize>> all = new TreeMap<>();
        for (CacheShare share : shares.values()) {
            share.sizes()
                    .forEach((partition, size) -> all.computeIfAbsent(partition, _ -> new ArrayList<>())
                            .add(size));
        }
        return all;
    }

    /** Whether the last step has picked this key. No other key may be evicted. */
    public boolean isVictim(Key key) {
        return victims.containsKey(key);
    }

    private @Nullable CacheShare shareOf(Key key) {
        Map<Integer, CacheShare> all = shares;
        return all.isEmpty() || key.isInternal() ? null : all.get(DatabaseKeys.databaseOf(key));
    }

    /** Whether the limit of its database lets a command add to a key now. */
    public boolean admits(Key key) {
        CacheShare share = shareOf(key);
        return share == null || !(share.isExhausted() || share.budget().isOutrun()) || isAbandoned();
    }

    /** Whether commands that add to a database get {@code OOM} now. */
    public boolean isExhausted(int database) {
        CacheShare share = shares.get(database);
        return share != null && share.isExhausted() && !isAbandoned();
    }

    private boolean isAbandoned() {
        return clock.monotonicNanos() - askedNanos > LEASE_NANOS;
    }

    /**
     * The reply to a command that could not add data, because the engine is full or its database is at its limit.
     *
     * @param hasRoom whether the engine had room, which means that the database's limit has stopped the command
     * @throws NotServedException if the command is to wait for an eviction, or if the engine is full and no eviction
     *     can help
     */
    public Reply refuse(Key key, NotServedException full, boolean hasRoom) {
        CacheShare share = isAbandoned() ? null : shareOf(key);
        if (share != null && share.isExhausted()) {
            return Reply.OOM;
        } else if (hasRoom
                || (share != null
                        && share.ranking() != CacheRule.Ranking.NONE
                        && share.budget().mayHaveVictims())) {
            throw new NotServedException(Refusal.Reason.OVERLOADED, "the cache is full, and keys are being evicted");
        }
        throw full;
    }

    /**
     * Notes the use of a key by a command that has run. The {@link UseTable} has a fixed size, so needless uses stay
     * out of it. A {@code GET} that misses is not noted. Neither is a write that does not read the old value, such as
     * an unconditional {@code SET}, because the row has the time of the write. Only an LFU policy notes that write,
     * since it counts uses.
     */
    public void ran(Command command, CommandId id, Execution execution) {
        Key key = command.key();
        CacheShare share = shareOf(key);
        if (command.verb().equals(ObjectVerbs.SET_USE)) {
            if (execution.reply().equals(Reply.of(true))) {
                setUse(command, share != null && share.ranking() == CacheRule.Ranking.LFU);
            }
            return;
        } else if (share == null && !notesAll) {
            return;
        }
        Delta delta = execution.delta();
        if (delta != null) {
            wrote(delta);
        } else if (execution.isFolded()) {
            wrote(key, command.sizeBytes());
        }
        boolean counts = share != null && share.ranking() == CacheRule.Ranking.LFU;
        if (execution.effect() == Executed.Effect.DELETED) {
            uses.get().forget(key);
            Picked picked = victims.get(key);
            if (picked != null && command.verb().equals(ObjectVerbs.EVICT)) {
                picked.share.evicted(picked.partition, picked.bytes);
            } else if (share != null) {
                share.budget().deleted();
            }
        } else if (command.verb().isUse()
                && (counts || command.readsOldValue())
                && !(command.verb().equals(Verbs.GET) && execution.reply() instanceof Reply.Nil)) {
            uses.get().note(key, clock.wallMillis(), counts, id.high() ^ id.low());
        }
    }

    /** As in Redis, an LFU policy takes only the counter, and any other policy only the idle time. */
    private void setUse(Command command, boolean counts) {
        long given = Argument.asInteger(command.arguments().get(counts ? 1 : 0)).orElse(-1);
        if (given >= 0) {
            hasSetUses = true;
            if (shareOf(command.key()) == null) {
                notesAll = true;
            }
            long idleMillis = counts ? 0 : TimeUnit.SECONDS.toMillis(Math.min(given, Integer.MAX_VALUE));
            uses.get().set(command.key(), clock.wallMillis() - idleMillis, counts ? (int) (given & 0xff) : 0);
        }
    }

    /** Counts the bytes of a delta that is applied here. */
    public void wrote(Delta delta) {
        if ((hasSetUses || !shares.isEmpty()) && !delta.leaves().isEmpty()) {
            long bytes = Leaf.sizeBytes(delta.leaves()) + (delta.leaves().size() - 1L) * ObjectVerbs.OVERHEAD_BYTES;
            for (Delta part : delta.parts()) {
                bytes += part.key().bytes().length() + Leaf.sizeBytes(part.leaves()) + ObjectVerbs.OVERHEAD_BYTES;
            }
            wrote(delta.key(), bytes);
        }
    }

    /** Counts bytes that are written to a key here. */
    public void wrote(Key key, long bytes) {
        if (hasSetUses) {
            uses.get().written(key);
        }
        CacheShare share = shareOf(key);
        if (share != null && share.covers(key)) {
            share.budget().wrote(key.bytes().length() + bytes + ObjectVerbs.OVERHEAD_BYTES);
        }
    }

    /** Whether a command asks for a key's idle time or frequency. If the key exists, {@link #useOf} has the reply. */
    public static boolean asksForUse(Command command) {
        return command.verb().equals(ObjectVerbs.IDLE_TIME) || command.verb().equals(ObjectVerbs.FREQUENCY);
    }

    /** The reply of {@code OBJECT IDLETIME} or {@code OBJECT FREQ} for a key with this row. */
    public Reply useOf(Command command, Row row) {
        CacheShare share = shareOf(command.key());
        boolean asksForTime = command.verb().equals(ObjectVerbs.IDLE_TIME);
        if (!asksForTime && (share == null || share.ranking() != CacheRule.Ranking.LFU)) {
            return new Reply.Failed("ERR An LFU maxmemory policy is not selected, access frequency not tracked.");
        } else if (share == null) {
            notesAll = true;
        }
        long nowMillis = clock.wallMillis();
        UseTable.LastUse use = uses.get().of(command.key(), row.leaves(), nowMillis);
        return Reply.of(
                asksForTime ? TimeUnit.MILLISECONDS.toSeconds(Math.max(0, nowMillis - use.millis())) : use.count());
    }
}
