package io.dotkv.storage.replica;

import io.dotkv.kernel.Actor;
import io.dotkv.kernel.AttemptFacts;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.HybridTime;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.MultiValueRegister;
import io.dotkv.kernel.PlainLeaves;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.VersionVector;
import io.dotkv.kernel.types.Draft;
import io.dotkv.kernel.types.ImpossibleChangeException;
import io.dotkv.kernel.types.PlainValue;
import io.dotkv.kernel.types.Update;
import io.dotkv.storage.api.KeyLimits;
import io.dotkv.storage.api.Mutation;
import io.dotkv.storage.api.Ranking;
import io.dotkv.storage.api.StampedWrite;
import io.dotkv.storage.api.WriteId;
import io.dotkv.storage.collection.CollectionPorts;
import io.dotkv.storage.collection.LargeUpdates;
import io.dotkv.storage.feed.HistoryWriter;
import io.dotkv.storage.replica.retry.OwnAttempt;
import io.dotkv.storage.replica.retry.WriteRecord;
import io.dotkv.storage.replica.store.DamagedRowException;
import io.dotkv.storage.replica.store.NotServedException;
import io.dotkv.storage.replica.write.RowSummary;
import io.dotkv.storage.replica.write.RowWriter;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Handles the writes that begin at this replica: gives them their dots, stages them, and recognises their retries.
 *
 * <p>One thread, the shard's.
 */
public final class LocalWrites {
    private final CollectionPorts ports;
    private final RowWriter rows;
    private final HistoryWriter history;
    private final CollectionPorts.Peers peers;
    private final LargeUpdates large;
    private final KeyLimits limits;

    LocalWrites(CollectionPorts ports, KeyLimits limits) {
        this.ports = ports;
        this.rows = ports.rows();
        this.history = ports.history();
        this.peers = ports.peers();
        this.large = new LargeUpdates(ports, limits);
        this.limits = limits;
    }

    /**
     * Sets the last counter that this process issued when it held the partition before, so that no dot is issued twice.
     * Call this before any write.
     */
    public void continuesAfter(long counter) {
        rows.continuesAfter(counter);
    }

    /** The counter of the last event that an actor of this process has issued here. */
    public long lastIssued(Actor own) {
        return rows.lastIssued(own);
    }

    /** Whether a client's context names events of this actor that it never issued. */
    public boolean isFromNowhere(DotSet context, Actor own) {
        return context.highest(own) > rows.lastIssued(own)
                || context.floorOf(own.node()) > own.boot()
                || context.latestBoot(own.node()) > own.boot();
    }

    /** Assigns the actor's next dot to a put, or to a delete if the write has no payload, and stages the write. */
    public StampedWrite replace(
            Actor own, HybridTime now, Key key, Mutation.Replace<DotSet> write, @Nullable WriteId name, Ranking ranking)
            throws DamagedRowException {
        boolean isPlain = write.payload().isPresent() && write.context().isEmpty() && !history.keeps(key);
        RowSummary old = isPlain ? rows.plainPuts().summary(key) : null;
        if (old == null) {
            return replaceByJoin(own, now, key, write, name, ranking);
        }
        HybridTime time = ranking.timeOf(now, old.time());
        Leaf value = new Leaf(rows.next(own), Bytes.EMPTY, time, write.payload().get(), write.expiresMillis());
        return rows.plainPuts().coordinate(key, value, old, name, attemptOf(write, ranking));
    }

    /** The general path of {@link #replace}, which reads the row and joins the write into it. */
    StampedWrite replaceByJoin(
            Actor own, HybridTime now, Key key, Mutation.Replace<DotSet> write, @Nullable WriteId name, Ranking ranking)
            throws DamagedRowException {
        Row before = rows.row(key);
        HybridTime time = ranking.timeOf(now, Leaf.newestTime(before.leaves()));
        Dot dot = history.next(own, key);
        Bytes payload = write.payload().orElse(null);
        Optional<DotSet> context = write.context()
                .map(given -> payload == null || before.leaves().stream().noneMatch(PlainLeaves::isIncrement)
                        ? given
                        : PlainValue.replacedBy(given, before.fill(rows.clock())));
        Delta delta = context.isPresent()
                ? MultiValueRegister.replaceCovered(key, dot, time, payload, sparingTypes(context.get(), before))
                : MultiValueRegister.replaceSeen(key, dot, time, payload, before.fill(rows.clock()));
        delta = delta.expiringAt(write.expiresMillis());
        if (hasTypes(before)) {
            delta = MultiValueRegister.withSuccessors(delta, before.fill(rows.clock()), peers.everywhere(rows.clock()));
        }
        AttemptFacts facts =
                name == null ? null : attemptOf(write, ranking).of(delta, before, time, HybridTime.ZERO, List.of());
        return join(ports.withResets(delta.withAttempt(facts), before, now.millis()), before, now, name);
    }

    private static OwnAttempt attemptOf(Mutation<?> mutation, Ranking ranking) {
        return new OwnAttempt(ranking, mutation.digest(), true);
    }

    private static boolean hasTypes(Row row) {
        for (Leaf leaf : row.leaves()) {
            if (!leaf.path().isEmpty()) {
                return true;
            }
        }
        return false;
    }

    /**
     * Removes the dots of typed leaves, such as those of counters and sets, from a client's context, because a put or
     * delete with a context may replace only the plain value. A context can cover a typed leaf if it was read at a
     * replica where a newer leaf had replaced that leaf, or if it belongs to another key of the partition.
     */
    private static VersionVector sparingTypes(DotSet context, Row row) {
        if (!hasTypes(row)) {
            return new VersionVector(context);
        }
        List<Leaf> typed = row.leaves().stream()
                .filter(PlainLeaves.among(row.leaves()).negate())
                .filter(leaf -> context.contains(leaf.dot()))
                .toList();
        return new VersionVector(typed.isEmpty() ? context : context.sparing(Row.dotsOf(typed), row.leaves()));
    }

    /**
     * Assigns the actor's next dots to an update, one for each step, and stages it.
     *
     * @throws ImpossibleChangeException when the content of the key does not allow the update; nothing is staged then
     */
    public StampedWrite update(
            Actor own, HybridTime now, long wallMillis, Key key, Update update, @Nullable WriteId name, Ranking ranking)
            throws DamagedRowException, ImpossibleChangeException {
        Row before = rows.row(key);
        HybridTime time = ranking.timeOf(now, Leaf.newestTime(before.leaves()));

        Row exported = before.fill(rows.clock());
        Dot next = history.next(own, key);
        Draft draft = update.isRenewal() && mayHaveAttempts(key, before)
                ? update.draftKeepingCopies(key, exported, next, time, wallMillis)
                : update.draft(key, exported, next, time, wallMillis);
        // Concurrent writes can have made a row of a backup larger than the limits.
        if (!update.isRestore()) {
            limits.check(before.leaves(), draft.leaves());
        }

        Delta delta = draft.delta(peers.everywhere(rows.clock()));
        // The rank in the facts must lie between the times of the replaced leaves and the time of the new ones. The
        // leaves of a restore from a backup, or of a renewal, keep their old times. So these writes get no facts.
        AttemptFacts facts = name == null || update.isRestore() || update.isRenewal()
                ? null
                : attemptOf(new Mutation.Typed<>(update), ranking)
                        .of(delta, before, time, HybridTime.ZERO, draft.amounts());
        delta = delta.withAttempt(facts);
        return join(update.isRestore() ? delta : ports.withResets(delta, before, wallMillis), before, now, name);
    }

    /**
     * Whether several leaves of a row may be attempts of one write: the key is known to have such attempts, or the
     * write id of a leaf is not known yet.
     */
    private boolean mayHaveAttempts(Key key, Row row) {
        return rows.writes().hasDuplicate(key)
                || row.leaves().stream()
                        .anyMatch(leaf -> rows.writeIds().unknown().contains(leaf.dot()));
    }

    /**
     * Stages a delete or an update that concerns element rows, or needs them because the key's row is full. Returns
     * null for any other mutation.
     *
     * @throws NotServedException if an element row or a control row is damaged. Also if the write would delete the
     *     collection as expired, although this replica may have missed a write that has extended the expiry
     */
    public @Nullable StampedWrite mutateLarge(Key key, Mutation<DotSet> mutation, LargeUpdates.Origin origin)
            throws DamagedRowException, ImpossibleChangeException {
        Row before = rows.row(key);
        OwnAttempt attempt = attemptOf(mutation, origin.ranking());
        Delta delta = switch (mutation) {
            case Mutation.Replace<DotSet> _ -> large.delete(key, before, origin, attempt);
            case Mutation.Typed<DotSet>(Update update) -> large.update(key, before, update, origin, attempt);
        };
        return delta == null ? null : StampedWrite.of(delta, before.liveAt(origin.nowMillis()), rows.row(key));
    }

    private StampedWrite join(Delta write, Row before, HybridTime time, @Nullable WriteId name) {
        Delta delta = history.record(write, before, time.millis(), false);
        Row after = rows.join(delta, before, name);
        return StampedWrite.of(delta, before.liveAt(time.millis()), after);
    }

    /** Whether the values of a key meet the condition of a put, such as that the key is absent. */
    public boolean meets(Key key, Mutation.Replace<DotSet> put, long wallMillis) throws DamagedRowException {
        return !put.dependsOnState()
                || put.expected()
                        .isMetBy(rows.row(key).liveAt(wallMillis), put.context().orElse(DotSet.EMPTY));
    }

    /** Why the key would hold too much after a put with this context; null when it would not. */
    public @Nullable String tooMuchAfterPut(Key key, DotSet context, Bytes payload) throws DamagedRowException {
        return limits.refusalOfPut(rows.row(key).leaves(), context, payload);
    }

    /** The events that an earlier attempt of a write got, all applied here; none if no such attempt is known. */
    public List<Dot> known(@Nullable WriteId name) {
        WriteRecord.Try earlier = name == null ? null : rows.writes().known(name, rows.clock());
        return earlier == null ? List.of() : earlier.dots();
    }

    /**
     * An earlier attempt with which a retry can be answered, so that the write does not run again; null if there is
     * none. All events of the attempt must have arrived here. If the key keeps a history of its writes for change
     * feeds, the attempt's entry in that history must have arrived too. An attempt of this replica always qualifies, so
     * no actor runs a write twice.
     */
    public WriteRecord.@Nullable Try repeatable(@Nullable WriteId name, Key key) {
        return name == null ? null : rows.writes().known(name, rows.clock(), each -> !history.awaits(key, each.dot(0)));
    }

    /**
     * Answers a retry without running the write again. The result has the events of the earlier attempt, and the whole
     * present row, which contains their effect.
     */
    public StampedWrite repeat(WriteRecord.Try earlier, Key key, Mutation<DotSet> mutation) throws DamagedRowException {
        Delta whole = repeat(earlier.dots(), key).delta();
        return new StampedWrite(whole.withAttempt(earlier.facts()).withParts(large.rowsOf(key, mutation)), 0, true);
    }

    /** Repeats the events of a write of one row, without the {@link AttemptFacts} of its attempt. */
    StampedWrite repeat(List<Dot> dots, Key key) throws DamagedRowException {
        Row filled = rows.row(key).fill(rows.clock());
        DotSet context = filled.context().union(DotSet.of(dots));
        return new StampedWrite(history.repeat(new Delta(key, filled.leaves(), context, dots)), 0, true);
    }
}
