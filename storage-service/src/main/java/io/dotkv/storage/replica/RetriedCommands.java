package io.dotkv.storage.replica;

import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Iterables;
import io.dotkv.commands.Command;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.Actor;
import io.dotkv.kernel.AttemptFacts;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.ports.Clock;
import io.dotkv.storage.api.HomeEpoch;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.feed.HistoryWriter;
import io.dotkv.storage.hold.Holders;
import io.dotkv.storage.replica.store.DamagedRowException;
import io.dotkv.storage.replica.store.NotServedException;
import io.dotkv.storage.replica.write.RowWriter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Keeps the commands of a home from seeing two attempts of one write. Suppose that a former home has run an
 * {@code INCR} without an answer, and this home has run it again. When the first attempt arrives, the counter is one
 * too high until that attempt is cancelled. A number that was given out meanwhile would be given out again.
 *
 * <p>One thread, the shard's.
 */
public final class RetriedCommands {

    private static final int MAX_KEYS = 64;

    /** The log is searched for at most this many events. With more, any key may be among them. */
    private static final int MAX_LOOKED_UP = 10_000;

    /**
     * A read repair brings an attempt without its write id. A pull brings the id, which can take many seconds if the
     * former home has just started. The wait has an end, because that node can fail again.
     */
    private static final long WAIT_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** After a further takeover, a leaf without a write id is mostly that of a home in between, which may be gone. */
    private static final long LATER_WAIT_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final Engine engine;
    private final EpochAcceptor epochs;
    private final RowWriter rows;
    private final PeerProgress peers;
    private final DuplicateWrites duplicates;

    /** The keys of the latest retries, each with the events that its commands do not wait for. */
    private final LinkedHashMap<Key, Retried> retried = new LinkedHashMap<>();

    private volatile Set<Key> retriedKeys = Set.of();

    private record Retried(HomeEpoch epoch, DotSet known, OptionalLong waitsSinceNanos) {}

    RetriedCommands(Engine engine, EpochAcceptor epochs, RowWriter rows, HistoryWriter history, PeerProgress peers) {
        this.engine = engine;
        this.epochs = epochs;
        this.peers = peers;
        this.rows = rows;
        this.duplicates = new DuplicateWrites(rows, history);
    }

    /** Notes that a command runs in this epoch although a former home may have run it. */
    public void retry(Key key, HomeEpoch epoch) {
        retried.putLast(key, new Retried(epoch, rows.clock(), OptionalLong.empty()));
        if (retried.size() > MAX_KEYS) {
            retried.pollFirstEntry();
        }
        retriedKeys = ImmutableSet.copyOf(retried.sequencedKeySet());
    }

    /**
     * Notes the write of a home. If that has repeated it, this replica may be the home when the first attempt comes.
     */
    public void applied(Delta write, HomeEpoch epoch) {
        AttemptFacts attempt = write.attempt();
        if (attempt != null && attempt.isPreferred() && !epoch.isNone()) {
            retry(write.key(), epoch);
        }
    }

    /**
     * Refuses a command if another replica has written its key while it waited. This home may have been replaced, and
     * the command repeated, so that it would replace writes that have followed its reply. Otherwise its coordinator
     * sends it again. A delete leaves no leaf, but lies behind a gap while the repeat is unknown here.
     */
    public void requireNotOvertaken(Key key, Row row, long arrivedMillis, Actor own) {
        boolean hasLaterLeaf = row.leaves().stream()
                .anyMatch(leaf -> leaf.time().millis() > arrivedMillis
                        && mayBeOtherHome(leaf.dot().actor(), own));
        if (hasLaterLeaf || mayBeOf(key, eventsBehindGaps(own))) {
            throw new NotServedException(
                    Refusal.Reason.OVERLOADED, "another replica has written the key while the command waited");
        }
    }

    /** Whether a read of the key has to {@link #settle} it first. Any thread. */
    public boolean wasRetried(Key key) {
        return retriedKeys.contains(key);
    }

    /**
     * Refuses to repeat a command whose first attempt may count here unnoticed. That is possible if a write of its key
     * has arrived before an earlier event of the same actor. A share has the sum of all earlier increments, and the
     * value of a {@code SET NX} may exist only because of an earlier {@code DEL}. A push is repeated all the same,
     * because a later push has none of its elements.
     */
    public void requireNoHiddenAttempt(Command command, Actor own) {
        boolean isPush = command.verb().equals(Verbs.LPUSH) || command.verb().equals(Verbs.RPUSH);
        if (!isPush && mayBeOf(command.key(), eventsBehindGaps(own))) {
            throw new NotServedException(
                    Refusal.Reason.CONDITION_FAILED,
                    Refusal.Cause.ALREADY_APPLIED,
                    "an earlier attempt may count already");
        }
    }

    private DotSet eventsBehindGaps(Actor own) {
        DotSet events = rows.clock().minus(rows.clock().base());
        for (Actor actor : events.actors()) {
            if (!mayBeOtherHome(actor, own)) {
                events = events.minus(DotSet.upTo(actor, events.highest(actor)));
            }
        }
        return events;
    }

    /** The row shows the events that are only staged, and the log those whose leaves are gone. */
    private boolean mayBeOf(Key key, DotSet events) {
        try {
            if (events.size() > MAX_LOOKED_UP
                    || !rows.row(key).dots().intersect(events).isEmpty()) {
                return true;
            }
        } catch (DamagedRowException e) {
            throw new NotServedException(e);
        }
        List<Key> written = new ArrayList<>();
        rows.store().logRecords(engine, events, (_, of) -> written.add(of));
        return written.contains(key);
    }

    /**
     * Stages the removal or cancelling of the surplus attempts on a key, before a command sees it.
     *
     * @throws NotServedException while the key has a new leaf that may be such an attempt
     */
    public void settle(Key key, Actor own, Clock clock) {
        try {
            Retried retry = retried.isEmpty() ? null : retried.get(key);
            if (retry != null) {
                awaitWriteIds(key, retry, clock.monotonicNanos());
            }
            if (rows.writes().hasNewAttempt(key) && Holders.mayRewrite(rows.holds(), key)) {
                duplicates.settle(
                        own, clock.wallMillis(), key, rows.writes().unsettled().getOrDefault(key, List.of()));
            }
        } catch (DamagedRowException e) {
            throw new NotServedException(e);
        }
    }

    private void awaitWriteIds(Key key, Retried retry, long nowNanos) throws DamagedRowException {
        DotSet unnamed = rows.writeIds().unknown().minus(retry.known);
        long sinceNanos = retry.waitsSinceNanos.orElse(nowNanos);
        if (!unnamed.isEmpty()
                && Iterables.any(rows.row(key).dots().intersect(unnamed).actors(), this::isNear)
                && nowNanos - sinceNanos < (epochs.hasEnded(retry.epoch) ? LATER_WAIT_NANOS : WAIT_NANOS)) {
            retried.put(key, new Retried(retry.epoch, retry.known, OptionalLong.of(sinceNanos)));
            throw new NotServedException(Refusal.Reason.OVERLOADED, "the key may have two attempts of one write");
        } else if (retry.waitsSinceNanos.isPresent()) {
            retry(key, retry.epoch);
        }
    }

    private boolean mayBeOtherHome(Actor actor, Actor own) {
        return !actor.equals(own) && isNear(actor);
    }

    /** A former home is in this region. The writes of other regions can lack their ids all the time. */
    private boolean isNear(Actor actor) {
        return !peers.isFar(actor.node());
    }
}
