package io.dotkv.telemetry.activity;

import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.ports.Clock;
import io.dotkv.proto.node.v1.ActivitySources;
import io.dotkv.proto.node.v1.ActivityState;
import io.dotkv.proto.node.v1.NodeActivity;
import io.dotkv.proto.node.v1.StoredData;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.PeerLag;
import io.dotkv.storage.api.StorageOverview;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/** What the layers of this process do. Any thread. */
public final class OwnActivity {
    private static final long REUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Less than other nodes wait, so that they get the requests also of a node whose disk is stuck. */
    private static final long STORAGE_MILLIS = 700;

    private final NodeId node;
    private final Optional<RequestTally> requests;
    private final Optional<OverviewSource> storage;
    private final ReusedAnswer<NodeActivity> plain;
    private final ReusedAnswer<NodeActivity> sized;

    /** The storage of this process. */
    public interface OverviewSource {
        CompletionStage<Outcome<StorageOverview>> overview(boolean withSizes);
    }

    /** Requests and storage are empty if the process lacks that layer. */
    public OwnActivity(NodeId node, Optional<RequestTally> requests, Optional<OverviewSource> storage, Clock clock) {
        this.node = node;
        this.requests = requests;
        this.storage = storage;
        this.plain = new ReusedAnswer<>(clock, () -> stored(false));
        this.sized = new ReusedAnswer<>(clock, () -> stored(true));
    }

    NodeId node() {
        return node;
    }

    boolean hasRequests() {
        return requests.isPresent();
    }

    boolean hasStorage() {
        return storage.isPresent();
    }

    /** With sources, and without lag and copy. */
    CompletionStage<NodeActivity> get(boolean withSizes) {
        return (withSizes ? sized : plain).within(REUSE_NANOS).thenApply(stored -> {
            NodeActivity.Builder own =
                    stored.toBuilder().setNode(node.name()).setState(ActivityState.ACTIVITY_STATE_ANSWERED);
            requests.map(tally -> tally.spans().addTo(tally.counts()).toBuilder()
                            .setHasUnchosenStrictWrites(tally.strictWrites().exist())
                            .build())
                    .ifPresent(own::setRequests);
            return own.build();
        });
    }

    private CompletionStage<NodeActivity> stored(boolean withSizes) {
        NodeActivity nothing = NodeActivity.getDefaultInstance();
        return storage.isEmpty()
                ? CompletableFuture.completedFuture(nothing)
                : storage.get()
                        .overview(withSizes)
                        .handle((outcome, _) ->
                                outcome instanceof Outcome.Done(StorageOverview overview) ? encode(overview) : nothing)
                        .toCompletableFuture()
                        .completeOnTimeout(nothing, STORAGE_MILLIS, TimeUnit.MILLISECONDS);
    }

    private static NodeActivity encode(StorageOverview overview) {
        StoredData.Builder data = StoredData.newBuilder()
                .setKeysEstimate(overview.keysEstimate())
                .setDiskBytes(overview.diskBytes())
                .setPartitions(overview.partitions());
        if (overview.freeBytes() < Long.MAX_VALUE) {
            data.setFreeBytes(overview.freeBytes());
        }
        ActivitySources.Builder sources = ActivitySources.newBuilder()
                .setUsualPartitionBytes(overview.skew().usualBytes());
        overview.skew()
                .largeBytes()
                .forEach((partition, bytes) -> sources.putLargePartitionBytes(partition.number(), bytes));
        for (PeerLag lag : overview.peers()) {
            var peer = sources.addPeersBuilder()
                    .setNodeNumber(lag.node())
                    .setReportedMillisAgo(TimeUnit.NANOSECONDS.toMillis(lag.reportedAgoNanos()))
                    .setMissingEvents(lag.missingEvents())
                    .setMissingPartitions(lag.missingPartitions());
            lag.unconfirmedNanos().ifPresent(nanos -> peer.setUnconfirmedMillis(TimeUnit.NANOSECONDS.toMillis(nanos)));
            lag.behindNanos().ifPresent(nanos -> peer.setBehindMillis(TimeUnit.NANOSECONDS.toMillis(nanos)));
        }
        overview.sizes()
                .forEach((partition, held) -> sources.addPartitionsBuilder()
                        .setPartition(partition.number())
                        .setBytes(held.bytes())
                        .setMadeUnder(held.madeUnder()));
        return NodeActivity.newBuilder().setData(data).setSources(sources).build();
    }
}
