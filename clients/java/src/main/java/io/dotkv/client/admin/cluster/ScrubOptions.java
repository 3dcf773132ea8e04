package io.dotkv.client.admin.cluster;

import io.dotkv.proto.replication.v1.ScrubRequest;
import java.util.Collection;

/** What a scrub compares, and how fast. Immutable. */
public final class ScrubOptions {
    /** All partitions of the node, without a limit. */
    public static final ScrubOptions DEFAULT = new ScrubOptions(ScrubRequest.newBuilder());

    private final ScrubRequest request;

    private ScrubOptions(ScrubRequest.Builder request) {
        this.request = request.build();
    }

    /** Only these partitions, of each of which the node must hold a replica; none for all. */
    public ScrubOptions withPartitions(Collection<Integer> partitions) {
        return new ScrubOptions(request.toBuilder().clearPartitions().addAllPartitions(partitions));
    }

    /** The node reads at most so much of its replicas; 0 for no limit. */
    public ScrubOptions withBytesPerSecond(long bytesPerSecond) {
        if (bytesPerSecond < 0) {
            throw new IllegalArgumentException("the limit is negative: " + bytesPerSecond);
        }
        return new ScrubOptions(request.toBuilder().setBytesPerSecond(bytesPerSecond));
    }

    ScrubRequest request() {
        return request;
    }
}
