package io.dotkv.replication.api;

import com.google.common.collect.ImmutableSortedSet;
import com.google.common.collect.Sets;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/**
 * The latest changes of the homes of one region. One fault is seen by several coordinators, and for each group of
 * partitions by itself. All these reports become one entry for each new home.
 *
 * @param changes the newest first
 */
public record HomeHistory(List<HomeChange> changes) {
    public static final HomeHistory EMPTY = new HomeHistory(List.of());
    public static final int MAX_CHANGES = 20;

    /** Like changes within this time are taken to have one cause. */
    private static final long TOGETHER_MILLIS = 2_000;

    /** @param reports those of any coordinators of the region, in any order */
    public static HomeHistory of(List<HomeChange> reports) {
        HomeHistory history = EMPTY;
        for (HomeChange report : reports.stream()
                .sorted(Comparator.comparingLong(HomeChange::wallMillis))
                .toList()) {
            history = history.with(report);
        }
        return history;
    }

    /** Adds a later report. A coordinator that was idle or cut off reports what is long known, which is left out. */
    public HomeHistory with(HomeChange report) {
        List<HomeChange> next = new ArrayList<>(changes);
        for (int at = 0; at < next.size(); at++) {
            HomeChange known = next.get(at);
            if (haveOneCause(known, report)) {
                next.set(
                        at,
                        amended(
                                known,
                                Math.max(known.waitedMillis(), report.waitedMillis()),
                                Sets.union(known.partitions(), report.partitions())));
                return new HomeHistory(List.copyOf(next));
            } else if (!Collections.disjoint(known.partitions(), report.partitions())) {
                break;
            }
        }
        List<PartitionId> news = report.partitions().stream()
                .filter(partition -> !isLatestHome(report.to(), partition))
                .toList();
        if (!news.isEmpty()) {
            next.addFirst(amended(report, report.waitedMillis(), news));
        }
        return new HomeHistory(next.stream().limit(MAX_CHANGES).toList());
    }

    private static boolean haveOneCause(HomeChange known, HomeChange report) {
        return known.from().equals(report.from())
                && known.to().equals(report.to())
                && known.isHandover() == report.isHandover()
                && report.wallMillis() - known.wallMillis() < TOGETHER_MILLIS;
    }

    private boolean isLatestHome(NodeId node, PartitionId partition) {
        return changes.stream()
                .filter(change -> change.partitions().contains(partition))
                .limit(1)
                .anyMatch(change -> change.to().equals(node));
    }

    private static HomeChange amended(HomeChange change, long waitedMillis, Collection<PartitionId> partitions) {
        return new HomeChange(
                change.wallMillis(),
                change.from(),
                change.to(),
                change.isHandover(),
                waitedMillis,
                ImmutableSortedSet.copyOf(partitions));
    }
}
