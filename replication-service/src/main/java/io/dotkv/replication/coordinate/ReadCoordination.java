package io.dotkv.replication.coordinate;

import io.dotkv.kernel.Delta;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.Row;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.route.AckTracker;
import io.dotkv.replication.route.AckTracker.State;
import io.dotkv.replication.route.Candidates;
import io.dotkv.replication.route.FailureMessages;
import io.dotkv.storage.api.Confirmation;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Refusal;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One read of a key at a consistency level. It requests the whole row from as many replicas as the level needs, and
 * from one more for each that refuses, fails or is slow. The answer is the join of the first rows to come in.
 *
 * <p>A read with a session is answered when the rows together cover it; until then further replicas are asked, and when
 * there are no more, all again and again, until the deadline: what is missing is on its way. A monotonic read is
 * answered when its {@link BlockingReadRepair} is done.
 *
 * <p>Behind the answer, replicas whose leaves differ from the join are sent it, rows that come in late included. Repair
 * is a courtesy: convergence would do the same, later. So it may be lost, is never waited for, and is not sent for
 * {@link YoungWrites}.
 *
 * <p>A replica that has lost a row by silent damage reports it as deleted. So a repair that only removes values is
 * never sent: a pull brings a real delete, and the key is checked in the background. The answer waits for a
 * {@link DoubtfulAbsence} to be judged, and a row that is found damaged counts as a refusal.
 *
 * <p>The repair names the dots of the joined leaves as its events, which is sound because a live leaf is the whole
 * effect of its event on this key.
 *
 * <p>Each event returns the effects to carry out, in order. One thread at a time.
 */
final class ReadCoordination {
    private final Operation.Read read;
    private final Candidates candidates;
    private final DotSet session;
    private final YoungWrites young;
    private final AckTracker answers;
    private final @Nullable Row[] rows;
    private Row joined = Row.EMPTY;
    private Row settled = Row.EMPTY;
    private @Nullable BlockingReadRepair blockingRepair;
    private @Nullable DoubtfulAbsence doubt;
    private boolean haveRowsDiffered;

    /** A bit for each replica that was asked about a doubted value, without a finding. */
    private long verified;

    /** A bit for each replica whose row was found damaged. */
    private long damaged;

    private int nextToAsk;
    private int unanswered;
    private boolean finished;
    private boolean hasMetOverload;

    /**
     * @param session what the answer has to reflect
     * @param wallMillis when the read begins
     */
    ReadCoordination(Operation.Read read, Candidates candidates, DotSet session, long wallMillis) {
        this.young = new YoungWrites(wallMillis);
        this.read = read;
        this.session = session;
        this.candidates = candidates;
        this.answers = new AckTracker(candidates.reads());
        this.rows = new @Nullable Row[candidates.count()];
    }

    /** The request has come in. */
    List<ReadEffect> start() {
        if (!candidates.reads().isReachedBy(~0L)) {
            return fail(FailureMessages.levelImpossible(subject(), candidates, candidates.reads()));
        }
        if (!candidates.reads().isReachedBy(candidates.reachable())) {
            return fail(FailureMessages.tooFew(
                    subject(), candidates, candidates.reads(), candidates.reachable() & candidates.readers()));
        }
        List<ReadEffect> effects = new ArrayList<>(candidates.required());
        for (int asked = 0; asked < candidates.required(); asked++) {
            askAnother(effects);
        }
        return effects;
    }

    /** A replica has answered. */
    List<ReadEffect> answered(int replica, Outcome<Row> outcome) {
        unanswered--;
        return switch (outcome) {
            case Outcome.Done<Row>(Row row) -> took(replica, row);
            case Outcome.Refused<Row>(Refusal refusal) -> {
                hasMetOverload |= refusal.reason() == Refusal.Reason.OVERLOADED;
                yield lost(replica, refusal.detail());
            }
            case Outcome.Unknown<Row>(String reason) -> lost(replica, reason);
        };
    }

    /** The replicas that were asked take long. */
    List<ReadEffect> slow() {
        List<ReadEffect> effects = new ArrayList<>(1);
        if (!finished && blockingRepair == null) {
            askAnother(effects);
            if (effects.isEmpty() && unanswered == 0 && !session.isEmpty()) {
                askAgain(effects);
            }
        }
        return effects;
    }

    /** What the answer is to reflect was not there: it may be there now. */
    private void askAgain(List<ReadEffect> effects) {
        for (int replica = 0; replica < candidates.count(); replica++) {
            if (candidates.canRead(replica)) {
                ask(replica, effects);
            }
        }
    }

    /** A replica has taken what the answer will be, or not. */
    List<ReadEffect> settled(int replica, Outcome<Confirmation> outcome) {
        BlockingReadRepair current = blockingRepair;
        if (current == null || finished) {
            return List.of();
        }
        List<ReadEffect> effects = current.ended(replica, outcome, rows);
        if (outcome instanceof Outcome.Done<Confirmation>) {
            rows[replica] = settled;
        }
        return switch (current.state()) {
            case PENDING -> effects;
            case SATISFIED -> answer(effects);
            case IMPOSSIBLE -> fail(FailureMessages.notSettled(subject(), candidates));
        };
    }

    /** The holder of a doubted value has told its clock, which is empty if it has not, and then its row. */
    List<ReadEffect> verified(DotSet clock, Outcome<Row> afterwards) {
        DoubtfulAbsence judged = doubt;
        doubt = null;
        if (judged == null || finished) {
            return List.of();
        }
        if (!(afterwards instanceof Outcome.Done<Row>(Row row) && judged.isDamage(clock, row))) {
            verified |= 1L << judged.holder();
            return proceed();
        }
        discard(judged.lacking());
        List<ReadEffect> effects = new ArrayList<>(
                answers.state() == State.SATISFIED
                        ? proceed()
                        : lost(judged.lacking(), "it lacks a value that no write has replaced, so a disk is damaged"));
        suspect(row, effects);
        return effects;
    }

    private void discard(int replica) {
        damaged |= 1L << replica;
        rows[replica] = null;
        answers.retract(replica);
        joined = Row.EMPTY;
        for (Row row : rows) {
            if (row != null) {
                joined = joined.join(row);
            }
        }
    }

    /**
     * The check writes values again as plain ones, which internal keys do not have. And it would take a value for lost
     * that has expired at a replica before its renewal came.
     */
    private void suspect(Row held, List<ReadEffect> effects) {
        if (!read.key().isInternal() && held.leaves().stream().allMatch(leaf -> leaf.renewal() == null)) {
            effects.add(new ReadEffect.Suspect());
        }
    }

    /** There is no memory for the row of a replica that has answered. */
    List<ReadEffect> overloaded() {
        return finished ? List.of() : fail(FailureMessages.overloaded(subject(), "too many bytes of values"));
    }

    /** The deadline has passed. */
    List<ReadEffect> expired() {
        if (finished) {
            return List.of();
        }
        return fail(
                blockingRepair != null
                        ? FailureMessages.notSettledInTime(subject(), candidates)
                        : answers.state() == State.SATISFIED && doubt == null
                                ? FailureMessages.sessionNotReached(subject(), candidates)
                                : FailureMessages.readExpired(subject(), candidates, answers));
    }

    private List<ReadEffect> took(int replica, Row row) {
        if ((damaged >>> replica & 1) != 0) {
            return List.of();
        }
        rows[replica] = row;
        joined = joinedWith(row);
        if (finished) {
            return repairs(new ArrayList<>(1), replica, replica + 1);
        }
        answers.done(replica);
        return proceed();
    }

    private List<ReadEffect> proceed() {
        if (blockingRepair != null || doubt != null || answers.state() != State.SATISFIED) {
            return List.of();
        }
        // A monotonic read sends its answer to the replicas, whatever it removes.
        doubt = haveRowsDiffered ? DoubtfulAbsence.among(rows, verified, read.monotonic(), young.wallMillis()) : null;
        if (doubt != null) {
            return List.of(new ReadEffect.Verify(doubt.holder()));
        }
        if (!joined.context().containsAll(session)) {
            List<ReadEffect> effects = new ArrayList<>(1);
            askAnother(effects);
            return effects;
        }
        return read.monotonic() ? settle() : answer(new ArrayList<>(1));
    }

    /** Usually the rows have the same leaves, and one context contains the other: then the join is one of them. */
    private Row joinedWith(Row row) {
        if (joined.isEmpty()) {
            return row;
        }
        if (joined.leaves().equals(row.leaves())) {
            if (joined.context().containsAll(row.context())) {
                return joined;
            }
            if (row.context().containsAll(joined.context())) {
                return row;
            }
        }
        haveRowsDiffered = true;
        return joined.join(row);
    }

    private List<ReadEffect> settle() {
        BlockingReadRepair begun = new BlockingReadRepair(candidates, joined, repair(), rows);
        settled = joined;
        blockingRepair = begun;
        List<ReadEffect> effects = begun.begin(rows);
        return switch (begun.state()) {
            case PENDING -> effects;
            case SATISFIED -> answer(new ArrayList<>(1));
            case IMPOSSIBLE -> fail(FailureMessages.notSettled(subject(), candidates));
        };
    }

    private List<ReadEffect> answer(List<ReadEffect> effects) {
        finished = true;
        effects.add(
                new ReadEffect.Answer(blockingRepair == null ? joined : settled, candidates.which(answers::isDone)));
        return repairs(effects, 0, rows.length);
    }

    private List<ReadEffect> lost(int replica, String reason) {
        if (finished || blockingRepair != null) {
            return List.of();
        }
        answers.failed(replica);
        if (answers.state() == State.SATISFIED) {
            // The level is reached; only the session waits.
            return List.of();
        }
        if (canNoLongerSucceed()) {
            Failure failure = FailureMessages.readFailed(
                    subject(), candidates, answers, candidates.nodes().get(replica) + ": " + reason);
            return fail(hasMetOverload ? new Failure(Failure.Reason.OVERLOADED, failure.message()) : failure);
        }
        List<ReadEffect> effects = new ArrayList<>(1);
        askAnother(effects);
        return effects;
    }

    /** Those that have answered and those that still may are too few. */
    private boolean canNoLongerSucceed() {
        int remaining = 0;
        for (int replica = 0; replica < candidates.count(); replica++) {
            if (candidates.canRead(replica) && !answers.hasFailed(replica)) {
                remaining++;
            }
        }
        return remaining < candidates.required();
    }

    private void askAnother(List<ReadEffect> effects) {
        while (nextToAsk < candidates.count()) {
            int replica = nextToAsk++;
            if (candidates.canRead(replica)) {
                ask(replica, effects);
                return;
            }
        }
    }

    private void ask(int replica, List<ReadEffect> effects) {
        unanswered++;
        effects.add(new ReadEffect.Ask(replica));
    }

    private List<ReadEffect> repairs(List<ReadEffect> effects, int from, int to) {
        Delta delta = null;
        for (int replica = from; replica < to; replica++) {
            Row row = rows[replica];
            if (row == null || row.hasLeavesOf(joined) || young.areAllMissingIn(row, joined)) {
                continue;
            }
            if (DoubtfulAbsence.onlyRemoves(joined, row, young.wallMillis())) {
                suspect(row, effects);
            } else {
                delta = delta == null ? repair() : delta;
                effects.add(new ReadEffect.Repair(replica, delta));
            }
        }
        return effects;
    }

    private Delta repair() {
        return repair(read.key(), joined);
    }

    /** Brings a replica what a joined row shows of a key. */
    static Delta repair(Key key, Row joined) {
        List<Dot> events = joined.leaves().stream().map(Leaf::dot).toList();
        return new Delta(key, joined.leaves(), joined.context(), events);
    }

    private List<ReadEffect> fail(Failure failure) {
        finished = true;
        return List.of(new ReadEffect.Fail(failure));
    }

    private String subject() {
        return FailureMessages.subject(read);
    }
}
