package io.dotkv.transfer.redis;

import io.dotkv.transfer.redis.SourceKey.SourceItem;
import java.util.List;
import java.util.function.IntConsumer;

/** A key space that takes the keys of an import. Any thread; one for each key at a time. */
interface ImportTarget {

    /**
     * Replaces a key with what the source has. It blocks.
     *
     * @param first the first page, which is not empty
     * @param counted is told the number of elements of each page of a collection that is written
     */
    void replace(SourceKey key, List<SourceItem> first, IntConsumer counted);
}
