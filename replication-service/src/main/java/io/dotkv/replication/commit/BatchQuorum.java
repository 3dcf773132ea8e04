package io.dotkv.replication.commit;

import com.google.common.collect.Iterables;
import io.dotkv.replication.epoch.Electorate;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;

/** The storages that hold the batches of some partitions, by the numbers of their members. Immutable. */
public final class BatchQuorum {
    /** One of each kind. */
    private final List<Electorate> electorates = new ArrayList<>(1);

    private final List<Integer> members = new ArrayList<>();

    public BatchQuorum(Iterable<Electorate> all) {
        for (Electorate next : all) {
            if (!Iterables.any(
                    electorates,
                    each -> each.members().equals(next.members())
                            && each.joint().equals(next.joint()))) {
                electorates.add(next);
                for (long left = next.joint().counting(); left != 0; left &= left - 1) {
                    Integer member = next.members().get(Long.numberOfTrailingZeros(left));
                    if (!members.contains(member)) {
                        members.add(member);
                    }
                }
            }
        }
    }

    public List<Integer> members() {
        return members;
    }

    /** Whether the members that pass a test are a majority in each partition, and in both sets of one that moves. */
    public boolean isReachedBy(IntPredicate test) {
        return Iterables.all(electorates, each -> each.joint().isReachedBy(each.which(test)));
    }

    /** Whether the members that pass a test have a replica in common with each majority of each partition. */
    public boolean isMetBy(IntPredicate test) {
        return Iterables.all(electorates, each -> each.meetsEachMajority(test));
    }
}
