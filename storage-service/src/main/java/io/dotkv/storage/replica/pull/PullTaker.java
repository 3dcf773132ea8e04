package io.dotkv.storage.replica.pull;

import com.google.common.collect.Comparators;
import com.google.common.collect.Lists;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Row;
import io.dotkv.storage.api.PullMessage;
import io.dotkv.storage.replica.store.DamagedRowException;
import io.dotkv.storage.replica.store.EventLog;
import io.dotkv.storage.replica.store.RetiredActors;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Applies the messages of pulls to a replica. One thread. */
public final class PullTaker {
    /** A small message can delete large rows, and a batch holds those in memory. */
    private static final long STAGED_BYTES = 4 << 20;

    private static final int MANY_GAPS = 512;

    private final Applier applier;
    private final EventLog log;
    private final CatchUp catchUp;
    private final RetiredActors retired;
    private final FullAnswers answers;

    /** Stages deltas. */
    public interface Applier {
        /** The number of events that were new, or -1 when one of them is of a retired actor and not taken. */
        int apply(Delta delta) throws DamagedRowException;

        /** The row as of the last staged change. */
        Row row(Key key) throws DamagedRowException;

        /**
         * Runs work that applies at most one delta for each key of a range, in which only these keys can have a row.
         */
        void inRange(Set<Key> present, Runnable work);

        /** Grows by the bytes of each row that is staged, as it was and as it will be. */
        long stagedBytes();
    }

    public PullTaker(Applier applier, EventLog log, CatchUp catchUp, RetiredActors retired, FullAnswers answers) {
        this.applier = applier;
        this.log = log;
        this.catchUp = catchUp;
        this.retired = retired;
        this.answers = answers;
    }

    /** The range of a message, without a first part that was taken when it came before. */
    public PullMessage.KeyRange restOf(PullMessage.Rows rows) {
        return answers.restOf(rows.answer(), rows.whole().orElseThrow());
    }

    /**
     * Stages the rows of a range, and joins "absent there" into the other own rows in it; the number of events that
     * were new.
     *
     * @param present the keys of the own rows in the range
     * @throws DamagedRowException when an own row is damaged; the others are staged
     */
    public int takeRange(PullMessage.Rows rows, Set<Key> present) throws DamagedRowException {
        catchUp.tookRows();
        Joining joining = new Joining(rows.bare());
        DotSet before = log.clock();
        PullMessage.KeyRange range = rows.whole().orElseThrow();
        applier.inRange(present, () -> {
            rows.deltas().forEach(joining::join);
            joining.joinAbsence(present, range.covered());
        });
        int news = joining.finish();
        if (!joining.isRefused()) {
            // Else the answer has a gap here, and its end is not taken.
            answers.tookRange(rows.answer(), range, before, log.clock());
        }
        return news;
    }

    /**
     * Stages the first rows of a message without a range; the number of events that were new.
     *
     * @param later gets the rest, if the rows that they replace are large
     * @throws DamagedRowException when an own row is damaged; the others are staged
     */
    public int takeRows(PullMessage.Rows rows, Consumer<PullMessage.Rows> later) throws DamagedRowException {
        catchUp.tookRows();
        Joining joining = new Joining(rows.bare());
        List<Key> keys = Lists.transform(rows.deltas(), Delta::key);
        if (isScattered(log.clock()) && Comparators.isInStrictOrder(keys, Comparator.naturalOrder())) {
            applier.inRange(new HashSet<>(keys), () -> joinFirst(rows, joining, later));
        } else {
            joinFirst(rows, joining, later);
        }
        return joining.finish();
    }

    /**
     * A row comes for its oldest missing event, and brings its newest. So a long answer from the log leaves a gap for
     * each key that was written again, and the events of a message must enter the clock together, as those of a range.
     */
    private static boolean isScattered(DotSet clock) {
        return IntStream.range(0, clock.actorCount()).map(clock::boundCount).sum() / 2 >= MANY_GAPS;
    }

    private void joinFirst(PullMessage.Rows rows, Joining joining, Consumer<PullMessage.Rows> later) {
        List<Delta> deltas = rows.deltas();
        long mostBytes = applier.stagedBytes() + STAGED_BYTES;
        int taken = 0;
        while (taken < deltas.size() && applier.stagedBytes() < mostBytes) {
            joining.join(deltas.get(taken++));
        }
        if (taken < deltas.size()) {
            later.accept(rows.with(deltas.subList(taken, deltas.size()), Optional.empty()));
        }
    }

    /** Takes the end of an answer; the number of events that were new. */
    public int take(PullMessage.End end) {
        // Every row was sent, so what else the sender's clock has is of keys that are gone.
        boolean isWhole = end.full() && answers.tookAll(end, log.clock());
        long news = isWhole && retired.admits(end.clock().minus(log.clock())) ? log.takeUnlogged(end.clock()) : 0;
        answers.reached(log.clock());
        catchUp.ended(end, log.clock());
        return (int) Math.min(Integer.MAX_VALUE, news);
    }

    /** The joining of one message: a damaged own row does not keep the others from being joined. */
    private final class Joining {
        private final Set<Key> joined = new HashSet<>();
        private final DotSet bare;
        private @Nullable DamagedRowException damage;
        private int news;
        private boolean refused;

        Joining(DotSet bare) {
            this.bare = bare;
        }

        boolean isRefused() {
            return refused;
        }

        void join(Delta delta) {
            joined.add(delta.key());
            try {
                int newHere = apply(delta);
                refused |= newHere < 0;
                news += Math.max(0, newHere);
            } catch (DamagedRowException e) {
                damage = e;
            }
        }

        private int apply(Delta delta) throws DamagedRowException {
            if (bare.isEmpty() || delta.leaves().stream().noneMatch(leaf -> bare.contains(leaf.dot()))) {
                return applier.apply(delta);
            }
            // The answer can be to an earlier life of the replica, which had more.
            return BareLeaves.areKnown(delta, bare, log.clock())
                    ? applier.apply(BareLeaves.restore(delta, bare, applier.row(delta.key())))
                    : -1;
        }

        void joinAbsence(Collection<Key> keys, DotSet covered) {
            for (Key key : keys) {
                if (!joined.contains(key)) {
                    join(new Delta(key, List.of(), covered, List.of()));
                }
            }
        }

        int finish() throws DamagedRowException {
            if (damage != null) {
                throw damage;
            }
            return news;
        }
    }
}
