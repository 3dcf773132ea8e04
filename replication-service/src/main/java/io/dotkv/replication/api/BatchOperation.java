package io.dotkv.replication.api;

import com.google.common.collect.Lists;
import io.dotkv.kernel.Bytes;
import java.util.List;
import java.util.SortedSet;

/** One operation for many keys. Its parts have deadlines of their own, and are not atomic together. */
public sealed interface BatchOperation<R> extends Operation<R> {

    /** The operations on single keys. */
    List<? extends Operation<?>> parts();

    @Override
    default List<Access> access() {
        return parts().stream().flatMap(part -> part.access().stream()).toList();
    }

    /**
     * Gets, with a result for each in their order. Those that do not fit into the answer fail.
     *
     * @param maxBytes how large the answer may be
     */
    record GetMany(List<Operation<PlainValues>> parts, int maxBytes)
            implements BatchOperation<List<Result<PlainValues>>> {}

    /** Writes, with a result for each in their order. No further write begins when the answer is large. */
    record WriteMany(List<Operation<AppliedWrite>> parts) implements BatchOperation<List<Result<AppliedWrite>>> {}

    /** Combines the sets of some keys. It fails as a whole. */
    record CombineSets(Combination combination, List<Operand> sets) implements BatchOperation<SortedSet<Bytes>> {

        @Override
        public List<Operation<KeyContent>> parts() {
            return Lists.transform(sets, Operand::read);
        }
    }

    /** How sets are combined. */
    enum Combination {
        UNION,
        INTERSECTION,
        /** The first without the others. */
        DIFFERENCE
    }

    /** One of the two sets of a key. */
    record Operand(Operation<KeyContent> read, boolean isRemoveWins) {}
}
