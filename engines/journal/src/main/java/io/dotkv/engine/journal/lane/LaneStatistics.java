package io.dotkv.engine.journal.lane;

import static io.dotkv.storage.api.engine.EngineStatistic.counter;
import static io.dotkv.storage.api.engine.EngineStatistic.gauge;

import io.dotkv.storage.api.engine.EngineStatistic;
import java.util.ArrayList;
import java.util.List;

/** Adds the figures of the lanes to those of the engine behind. */
final class LaneStatistics {
    private LaneStatistics() {}

    static List<EngineStatistic> of(
            List<EngineStatistic> behind, Lanes lanes, MemtableBudget budget, Checkpoints checkpoints) {
        long tableBytes = budget.retainedBytes() + lanes.tables().sizeBytes();
        List<EngineStatistic> all = new ArrayList<>();
        behind.forEach(each -> all.add(each.plus(EngineStatistic.CACHE_SIZE, budget.takenBytes())
                .plus(EngineStatistic.CACHE_LIMIT, budget.limitBytes())
                .plus(EngineStatistic.MEMTABLE_SIZE, tableBytes)));
        if (all.stream().noneMatch(each -> each.name().equals(EngineStatistic.MEMTABLE_SIZE))) {
            all.add(gauge("dotkv.engine.memtable.size", "By", "Size of the memtables.", (double) tableBytes));
        }
        all.add(counter(
                "dotkv.engine.stall",
                "s",
                "Time for which writes were delayed or stopped.",
                (double) checkpoints.stalledNanos() / 1e9));

        all.add(gauge("dotkv.engine.journal.size", "By", "What a start would replay of the journal.", (double)
                lanes.journalBytes()));
        all.add(counter("dotkv.engine.checkpoints", "", "Memtables that were written to the engine's data.", (double)
                checkpoints.count()));
        return all;
    }
}
