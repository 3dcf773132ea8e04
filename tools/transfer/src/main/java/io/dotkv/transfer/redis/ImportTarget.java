package io.dotkv.transfer.redis;

import io.dotkv.client.data.Bytes;
import io.dotkv.transfer.redis.SourceKey.SourceItem;
import java.util.Collections;
import java.util.List;
import java.util.function.IntConsumer;

/** A key space that takes the keys of an import. Any thread; one for each key at a time. */
interface ImportTarget {

    /**
     * Replaces a key with what the source has. It blocks.
     *
     * @param first the first page, which is not empty
     * @param counted is told the number of elements of each page of a collection that is written
     * @throws DisturbedCopy if the key has other elements afterwards
     */
    void replace(SourceKey key, List<SourceItem> first, IntConsumer counted);

    /** Deletes what an unfinished {@link #replace} has written. It blocks. */
    default void discard(Bytes name) {}

    /** Whether {@link #replaceAll} is of use. */
    default boolean takesBatches() {
        return false;
    }

    /**
     * Replaces small keys with few calls. It blocks.
     *
     * @return for the first keys, at least one, whether each was replaced. If not, {@link #replace} finds out why
     */
    default List<Boolean> replaceAll(List<WholeKey> keys) {
        return Collections.nCopies(keys.size(), false);
    }

    /** Other writes have come between those of a copy. */
    final class DisturbedCopy extends RuntimeException {
        DisturbedCopy(String sentence) {
            super(sentence, null, false, false);
        }
    }

    /** A key with its only page, which is not empty. */
    record WholeKey(SourceKey key, List<SourceItem> page) {}
}
