package io.dotkv.storage.api;

import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.ImmutableSortedSet;
import com.google.common.collect.Maps;
import io.dotkv.kernel.PartitionId;
import org.jspecify.annotations.Nullable;

/**
 * What a recovery has to know of a {@link CommandBatch}.
 *
 * @param terms for each partition that the commands have used, the term in which the batch was proposed last
 * @param firstWrite null if the batch has only receipts
 * @param segments how many {@linkplain CommandBatch.Segments segments} have its writes; 0 if they are in its record
 */
public record BatchHeader(
        BatchId id,
        ImmutableSortedMap<PartitionId, Term> terms,
        @Nullable KeyDot firstWrite,
        int segments) {

    public BatchHeader(BatchId id, ImmutableSortedMap<PartitionId, Term> terms, @Nullable KeyDot firstWrite) {
        this(id, terms, firstWrite, 0);
    }

    public boolean hasSegments() {
        return segments > 0;
    }

    public ImmutableSortedSet<PartitionId> partitions() {
        return terms.keySet();
    }

    /** The header with which a recovery proposes the batch again. */
    public BatchHeader in(Term term) {
        return new BatchHeader(
                id, ImmutableSortedMap.copyOfSorted(Maps.transformValues(terms, _ -> term)), firstWrite, segments);
    }
}
