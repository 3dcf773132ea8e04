package io.dotkv.client.internal;

import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import io.dotkv.client.call.Endpoint;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The order in which nodes are tried for each partition: its replicas as the layout prefers them, the other nodes that
 * answer, and last those that do not. Immutable.
 */
public final class Routes {
    private final List<Endpoint> all;
    private final Map<String, Endpoint> answering;
    private final List<List<String>> layout;
    private final KeyPartitions partitions;
    private final AtomicReferenceArray<List<Endpoint>> known;

    /**
     * @param all those that answer first
     * @param answering those that may be preferred as replicas, by the names of their nodes
     * @param layout the names of the replicas of each partition; empty while it is not known
     */
    Routes(List<Endpoint> all, Map<String, Endpoint> answering, List<List<String>> layout, List<String> rules) {
        this.partitions = new KeyPartitions(layout.size(), rules);
        this.all = all;
        this.answering = answering;
        this.layout = layout;
        this.known = new AtomicReferenceArray<>(layout.size());
    }

    /** The top bits of the first half of the MurmurHash3 of the key. The number of partitions is a power of two. */
    public static int partitionOf(ByteString key, int partitions) {
        long hash = Hashing.murmur3_128().hashBytes(key.asReadOnlyByteBuffer()).asLong();
        return (int) (((hash >>> Integer.SIZE) * partitions) >>> Integer.SIZE);
    }

    List<Endpoint> inOrderFor(@Nullable ByteString key) {
        if (key == null || layout.isEmpty()) {
            return all;
        }
        int partition = partitions.of(key);
        List<Endpoint> order = known.get(partition);
        if (order == null) {
            order = orderOf(layout.get(partition));
            known.set(partition, order);
        }
        return order;
    }

    /** Any node forwards a call to the replicas, so a few beside them are enough. */
    private List<Endpoint> orderOf(List<String> replicas) {
        Stream<Endpoint> preferred = replicas.stream().map(answering::get).filter(Objects::nonNull);
        return Stream.concat(preferred, all.stream())
                .distinct()
                .limit(2L * replicas.size() + 1)
                .toList();
    }
}
