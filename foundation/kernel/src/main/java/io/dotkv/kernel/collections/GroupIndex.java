package io.dotkv.kernel.collections;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.collections.StreamRecord.Pending;
import java.util.Iterator;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;

/**
 * The counts of the consumer groups of a stream, and the pending entries by consumer, as they are when a command
 * begins. A group is named by its {@linkplain StreamRecord.Group#digest digest}. One thread.
 */
public interface GroupIndex {

    long groupCount();

    long consumerCount(Bytes group);

    long pendingCount(Bytes group);

    /** Gives the name of each consumer that has pending entries, and their number, in any order. */
    void forEachPendingCount(Bytes group, ObjLongConsumer<Bytes> reader);

    /** Gives at most so many pending entries of each consumer: its lowest, in the order of their ids. */
    void forFirstPendingOfEach(Bytes group, long most, Consumer<Pending> reader);

    /** The pending entries of a consumer between two ids, which are included, in the order of their ids. */
    Iterator<Pending> pending(Bytes group, Bytes consumer, StreamId first, StreamId last);
}
