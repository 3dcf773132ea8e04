package io.dotkv.storage.replica.pull;

import io.dotkv.kernel.Delta;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Key;
import io.dotkv.storage.api.PullMessage;
import io.dotkv.storage.replica.store.DamagedRowException;
import io.dotkv.storage.replica.store.EventLog;
import io.dotkv.storage.replica.store.RetiredActors;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Applies the messages of pulls to a replica. One thread. */
public final class PullTaker {
    private final Applier applier;
    private final EventLog log;
    private final CatchUp catchUp;
    private final RetiredActors retired;
    private final FullAnswers answers;

    /** Stages deltas. */
    public interface Applier {
        /** The number of events that were new, or -1 when one of them is of a retired actor and not taken. */
        int apply(Delta delta) throws DamagedRowException;

        /** Runs work that applies at most one delta for each key of a range, in which only these keys have a row. */
        void inRange(Set<Key> present, Runnable work);
    }

    public PullTaker(Applier applier, EventLog log, CatchUp catchUp, RetiredActors retired, FullAnswers answers) {
        this.applier = applier;
        this.log = log;
        this.catchUp = catchUp;
        this.retired = retired;
        this.answers = answers;
    }

    /**
     * Stages rows, and for a full answer joins "absent there" into the other own rows of the range; the number of
     * events that were new.
     *
     * @param ownKeys the keys of the own rows in a range
     * @throws DamagedRowException when an own row is damaged; the others are staged
     */
    public int take(PullMessage.Rows rows, Function<PullMessage.KeyRange, Set<Key>> ownKeys)
            throws DamagedRowException {
        Joining joining = new Joining();
        DotSet before = log.clock();
        if (rows.whole().isPresent()) {
            PullMessage.KeyRange range = rows.whole().get();
            Set<Key> present = ownKeys.apply(range);
            applier.inRange(present, () -> {
                rows.deltas().forEach(joining::join);
                joining.joinAbsence(present, range.covered());
            });
        } else {
            rows.deltas().forEach(joining::join);
        }
        int news = joining.finish();
        if (!joining.isRefused()) {
            // Else the answer has a gap here, and its end is not taken.
            rows.whole().ifPresent(range -> answers.tookRange(rows.answer(), range, before, log.clock()));
        }
        return news;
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
        private @Nullable DamagedRowException damage;
        private int news;
        private boolean refused;

        boolean isRefused() {
            return refused;
        }

        void join(Delta delta) {
            joined.add(delta.key());
            try {
                int newHere = applier.apply(delta);
                refused |= newHere < 0;
                news += Math.max(0, newHere);
            } catch (DamagedRowException e) {
                damage = e;
            }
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
