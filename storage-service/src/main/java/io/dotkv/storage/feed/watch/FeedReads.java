package io.dotkv.storage.feed.watch;

import io.dotkv.kernel.Dot;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.engine.DamagedDataException;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.View;
import io.dotkv.storage.api.feed.FeedFilter;
import io.dotkv.storage.api.feed.FeedPage;
import io.dotkv.storage.api.feed.FeedPosition;
import io.dotkv.storage.feed.history.FeedBudget;
import io.dotkv.storage.feed.history.HistoryReader;
import io.dotkv.storage.replica.PullAnswer;
import io.dotkv.storage.replica.Quarantine;
import io.dotkv.storage.replica.Replica;
import io.dotkv.storage.replica.store.DamagedRowException;
import io.dotkv.storage.replica.store.PartitionStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Answers the calls of change feeds. It reads the disk, so it runs on a reader. */
public final class FeedReads {
    private FeedReads() {}

    public static Outcome<List<FeedPage>> read(
            Function<PartitionId, @Nullable Replica> replicas,
            Engine engine,
            Quarantine quarantine,
            Requests.Changes request,
            long wallMillis) {
        List<FeedPage> pages = new ArrayList<>();
        FeedBudget budget = new FeedBudget();
        FeedFilter filter = request.filter();
        for (Map.Entry<PartitionId, FeedPosition> each : request.positions().entrySet()) {
            Replica replica = replicas.apply(each.getKey());
            if (replica == null || !replica.reading().votesLocally() || budget.isSpent()) {
                continue;
            }
            boolean isStates = filter.mode() == FeedFilter.Mode.STATES;
            if (!isStates && replica.settings().history().shortest(filter) == 0) {
                return Outcome.refused(new Refusal(
                        Refusal.Reason.CHANGE_IMPOSSIBLE,
                        0,
                        "not all of these keys have a history; start all nodes with --retain PREFIX=TIME"));
            }
            try {
                FeedPage page = isStates
                        ? new StateReader(replica, engine, filter, budget, wallMillis).read(each.getValue())
                        : events(replica, engine, filter, budget, each.getValue(), wallMillis);
                if (!replica.knowsNothing()) {
                    pages.add(page);
                }
            } catch (DamagedRowException e) {
                quarantine.note(e.key());
                return Outcome.refused(new Refusal(Refusal.Reason.DAMAGED, 0, String.valueOf(e.getMessage())));
            } catch (MalformedException | DamagedDataException e) {
                return Outcome.refused(new Refusal(Refusal.Reason.DAMAGED, 0, String.valueOf(e.getMessage())));
            }
        }
        return Outcome.done(pages);
    }

    /** Where events wait for missing ones, the log tells which are of other keys. They do not hold the consumer up. */
    private static FeedPage events(
            Replica replica, View view, FeedFilter filter, FeedBudget budget, FeedPosition from, long wallMillis)
            throws DamagedRowException, MalformedException {
        DotSet clock = replica.reading().clock();
        FeedPage page = new HistoryReader(replica.partition(), clock, view, filter, budget)
                .read(from, wallMillis, replica.settings().history().shortest(filter));
        FeedPosition position = page.position();
        if (budget.isSpent() || position.hasEventsOf(clock)) {
            return page;
        }
        DotSet waiting = PullAnswer.firstOf(clock.minus(position.seen()).minus(position.shown()), FeedBudget.RECORDS);
        List<Dot> others = new ArrayList<>();
        new PartitionStore(replica.partition()).logRecords(view, waiting, (dot, key) -> {
            budget.spend(0);
            if (!filter.matches(key)) {
                others.add(dot);
            }
        });
        return new FeedPage(page.partition(), page.isResync(), page.changes(), position.passing(DotSet.of(others)));
    }
}
