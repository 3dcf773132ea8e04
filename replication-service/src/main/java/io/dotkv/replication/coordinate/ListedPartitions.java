package io.dotkv.replication.coordinate;

import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.PartitionRule;
import io.dotkv.kernel.RedisSlots;
import io.dotkv.storage.api.Partitioning;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The partitions that can have the keys of a listing.
 *
 * @param slots null for all
 */
record ListedPartitions(
        Partitioning partitioning, int database, @Nullable IntPredicate slots) {
    /** At most so many of them, in ascending order from a number on. */
    List<PartitionId> from(int first, int count) {
        List<PartitionId> found = new ArrayList<>();
        for (int number = first; number < partitioning.partitions() && found.size() < count; number++) {
            if (includes(number)) {
                found.add(new PartitionId(number));
            }
        }
        return found;
    }

    private boolean includes(int number) {
        return switch (partitioning.rules().of(database)) {
            case KEY -> true;
            case SLOT -> slots == null || slotsOf(number).anyMatch(slots);
            case DATABASE ->
                number == partitioning.partitionOfDatabase(database).number();
        };
    }

    /** Whether all keys of the database in a partition are wanted. */
    boolean isWhole(PartitionId partition) {
        return slots == null
                || (partitioning.rules().of(database) == PartitionRule.SLOT
                        && slotsOf(partition.number()).allMatch(slots));
    }

    private IntStream slotsOf(int number) {
        return IntStream.range(firstSlotOf(number), firstSlotOf(number + 1));
    }

    private int firstSlotOf(int number) {
        return Math.ceilDiv(number * RedisSlots.COUNT, partitioning.partitions());
    }
}
