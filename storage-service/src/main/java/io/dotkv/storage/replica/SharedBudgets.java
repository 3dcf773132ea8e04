package io.dotkv.storage.replica;

import io.dotkv.storage.replica.store.FairShare;
import java.util.List;
import java.util.function.ToLongFunction;

/**
 * Divides the budgets of a storage among its replicas by their use, because one partition can have all keys of a
 * database. Each replica has a minimum of its own, and can exceed its share until the next division. Any thread.
 */
public final class SharedBudgets {
    private SharedBudgets() {}

    /** Call this several times a second, with all replicas of the storage. */
    public static void divide(List<Replica> held, long logBudget, long latchBudget) {
        long events = limit(logBudget, held, each -> each.reading().logRecords());
        long latches = limit(latchBudget, held, each -> each.holds().latches().size());
        long stamps = limit(latchBudget, held, each -> each.memory().stamps().size());
        for (Replica replica : held) {
            replica.memory().log().share(events);
            replica.holds().latches().share(latches);
            replica.memory().stamps().share(stamps);
        }
    }

    private static long limit(long budget, List<Replica> held, ToLongFunction<Replica> use) {
        long[] uses = new long[held.size()];
        for (int at = 0; at < uses.length; at++) {
            uses[at] = use.applyAsLong(held.get(at));
        }
        return FairShare.limit(budget, uses);
    }
}
