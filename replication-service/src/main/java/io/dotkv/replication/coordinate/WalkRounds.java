package io.dotkv.replication.coordinate;

import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Lists;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.PartitionId;
import io.dotkv.replication.api.KeyPlace;
import io.dotkv.replication.api.KeyQuery;
import io.dotkv.storage.api.RowPage;
import io.dotkv.storage.api.RowPage.KeyedRow;
import io.dotkv.storage.api.RowTally;
import io.dotkv.storage.api.ScanMode;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A page in the order of the partitions, and of the keys in each. A round reads a <i>window</i> of consecutive
 * partitions. If they do not fill the page, the next round reads a wider window behind them.
 *
 * <p>A count takes the tallies of a partition if its replicas agree. From the first one where they differ, the page
 * joins rows instead.
 */
final class WalkRounds implements ScanRounds {
    private static final int WIDENING = 8;
    /** After so many rounds, a page ends as soon as it has passed a row. */
    private static final int MAX_ROUNDS = 8;

    private final ListedPartitions listed;
    private final Set<PartitionId> withUncommitted;
    private final Bytes after;
    private final int start;
    private final int pageSize;
    private final List<WalkShare> shares = new ArrayList<>();
    private final List<KeyedRow> found = new ArrayList<>();
    private ScanMode mode;
    private List<PartitionId> window;
    private int round;
    private long counted;
    private @Nullable Key last;

    private record WalkShare(Set<PartitionId> partitions, RowPage page) {}

    WalkRounds(ListedPartitions listed, KeyQuery query, int pageSize) {
        this.listed = listed;
        this.withUncommitted = query.mayCount()
                ? ImmutableSet.copyOf(Lists.transform(query.uncommitted(), listed.partitioning()::partitionOf))
                : Set.of();
        this.after = query.from().after();
        this.start = after.isEmpty() ? 0 : numberOf(new Key(after));
        this.pageSize = pageSize;
        this.mode = query.mayCount() ? ScanMode.COUNT : ScanMode.WALK;
        this.window = listed.from(start, query.from().width());
    }

    private int numberOf(Key key) {
        return listed.partitioning().partitionOf(key).number();
    }

    @Override
    public List<PartitionId> begin() {
        round++;
        shares.clear();
        if (mode == ScanMode.COUNT
                && !window.stream().allMatch(each -> listed.isWhole(each) && !withUncommitted.contains(each))) {
            mode = ScanMode.WALK;
        }
        return window;
    }

    @Override
    public ScanEffect.Fetch fetch(int number, int node, Set<PartitionId> share) {
        Bytes from = share.contains(new PartitionId(start)) ? after : Bytes.EMPTY;
        return new ScanEffect.Fetch(number, node, share, from, pageSize - found.size(), mode);
    }

    @Override
    public void add(ScanEffect.Fetch fetch, RowPage page) {
        shares.add(new WalkShare(fetch.partitions(), page));
    }

    @Override
    public Optional<ScanEffect.Answer> end() {
        return window.isEmpty() ? lastPage() : mode == ScanMode.COUNT ? count() : join();
    }

    private Optional<ScanEffect.Answer> join() {
        WalkMerge merge = new WalkMerge(
                listed.partitioning(), shares.stream().map(WalkShare::page).toList());
        while (found.size() < pageSize) {
            KeyedRow row = merge.next();
            if (row == null) {
                break;
            }
            last = row.key();
            if (!row.row().leaves().isEmpty()) {
                found.add(row);
            }
        }
        return merge.isComplete() ? leaveWindow(found.size() == pageSize || round >= MAX_ROUNDS) : page();
    }

    private Optional<ScanEffect.Answer> count() {
        for (PartitionId partition : window) {
            List<RowPage> pages = shares.stream()
                    .filter(share -> share.partitions.contains(partition))
                    .map(WalkShare::page)
                    .toList();
            if (!pages.stream().allMatch(page -> page.covered().containsKey(partition))) {
                return page();
            }
            RowTally tally = pages.getFirst().tallies().get(partition);
            if (!pages.stream().allMatch(page -> Objects.equals(page.tallies().get(partition), tally))) {
                mode = ScanMode.WALK;
                window = window.subList(window.indexOf(partition), window.size());
                return Optional.empty();
            } else if (tally != null) {
                counted += tally.keys();
                last = tally.last();
                if (!tally.isWhole()) {
                    return page();
                }
            }
        }
        return leaveWindow(counted >= pageSize);
    }

    private Optional<ScanEffect.Answer> leaveWindow(boolean hasEnough) {
        window = listed.from(window.getLast().number() + 1, WIDENING * window.size());
        return window.isEmpty() ? lastPage() : hasEnough && last != null ? page() : Optional.empty();
    }

    /** A storage ends a page early only behind a row, so the walk has passed one. */
    private Optional<ScanEffect.Answer> page() {
        return Optional.of(new ScanEffect.Answer(found, Optional.of(Objects.requireNonNull(last))));
    }

    private Optional<ScanEffect.Answer> lastPage() {
        return Optional.of(new ScanEffect.Answer(found, Optional.empty()));
    }

    /** The keys of the page that are not among its rows. */
    long counted() {
        return counted;
    }

    /** The place behind the page. The next window is about twice as wide as this page has needed. */
    KeyPlace placeBehind(Key end) {
        return new KeyPlace(end.bytes(), true, 1 + 2 * Math.max(0, numberOf(end) - start));
    }
}
