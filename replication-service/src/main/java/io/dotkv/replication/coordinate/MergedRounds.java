package io.dotkv.replication.coordinate;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.Row;
import io.dotkv.storage.api.Partitioning;
import io.dotkv.storage.api.RowPage;
import io.dotkv.storage.api.RowPage.KeyedRow;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * A page in the order of the keys. Each round reads all partitions, and joins their rows up to the horizon of
 * {@link ScanMerge}. A round that shows no key with a value is followed by another, a few times; so a page can be empty
 * although more follow.
 */
final class MergedRounds implements ScanRounds {
    private static final int MAX_ROUNDS = 8;

    private final Partitioning partitioning;
    private final ScanCoordination.Wanted wanted;
    private Bytes after;
    private int round;
    private ScanMerge merge;

    MergedRounds(Partitioning partitioning, ScanCoordination.Wanted wanted) {
        this.partitioning = partitioning;
        this.wanted = wanted;
        this.after = wanted.after();
        this.merge = new ScanMerge(partitioning, wanted.order());
    }

    @Override
    public List<PartitionId> begin() {
        round++;
        merge = new ScanMerge(partitioning, wanted.order());
        return IntStream.range(0, partitioning.partitions())
                .mapToObj(PartitionId::new)
                .toList();
    }

    @Override
    public ScanEffect.Fetch fetch(int number, int node, Set<PartitionId> share) {
        return new ScanEffect.Fetch(number, node, share, after, wanted.pageSize());
    }

    @Override
    public void add(ScanEffect.Fetch fetch, RowPage page) {
        merge.add(page);
    }

    @Override
    public Optional<ScanEffect.Answer> end() {
        List<KeyedRow> found = new ArrayList<>();
        Key end = merge.horizon();
        int keys = 0;
        long bytes = 0;
        for (Key key : merge.keys()) {
            if (keys == wanted.pageSize() || bytes > wanted.pageBytes()) {
                end = new Key(after);
                break;
            }
            Row row = merge.row(key);
            if (!row.leaves().isEmpty()) {
                found.add(new KeyedRow(key, row));
            }
            keys++;
            bytes += key.bytes().length() + Leaf.sizeBytes(row.leaves());
            after = key.bytes();
        }
        return found.isEmpty() && end != null && round < MAX_ROUNDS
                ? Optional.empty()
                : Optional.of(new ScanEffect.Answer(found, Optional.ofNullable(end)));
    }
}
