package io.dotkv.telemetry.activity;

import com.google.common.collect.Multiset;
import io.dotkv.cluster.api.Agreement;
import io.dotkv.cluster.api.ClusterView;
import io.dotkv.cluster.api.Member;
import io.dotkv.kernel.DatabaseKeys;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.ports.Clock;
import io.dotkv.proto.node.v1.ActivitySources;
import io.dotkv.proto.node.v1.DatabaseEstimates;
import io.dotkv.proto.node.v1.GetActivityRequest;
import io.dotkv.proto.node.v1.GetActivityResponse;
import io.dotkv.proto.node.v1.NodeActivity;
import io.dotkv.proto.node.v1.NodeServiceGrpc;
import io.dotkv.storage.api.DatabaseSize;
import io.dotkv.wire.UnaryReply;
import io.grpc.Channel;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;

/**
 * Estimates the keys of each database in the cluster. A storage that holds all partitions needs only its own sample.
 * Any other asks the storages of its region, because all keys of a database can be in a partition that it lacks. Never
 * blocks. Any thread.
 */
public final class DatabaseSurvey {
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Monitors ask all members all day, so a larger cluster reuses samples and surveys for longer. */
    private static final long REUSE_NANOS_PER_MEMBER = TimeUnit.MILLISECONDS.toNanos(500);

    private static final GetActivityRequest QUESTION = GetActivityRequest.newBuilder()
            .setLocal(true)
            .setOnlyDatabases(true)
            .build();

    private final Supplier<CompletionStage<List<DatabaseSize>>> sampler;
    private final Supplier<Optional<ClusterView>> views;
    private final BiFunction<NodeId, String, Channel> channels;
    private final ReusedAnswer<List<DatabaseSize>> own;
    private final ReusedAnswer<List<DatabaseSize>> all;

    /** The estimate of a storage with so many partitions. */
    record WeightedSizes(int partitions, List<DatabaseSize> sizes) {
        static final WeightedSizes NONE = new WeightedSizes(0, List.of());
    }

    /** @param sampler gives the estimate of the storage of this process */
    public DatabaseSurvey(
            Supplier<CompletionStage<List<DatabaseSize>>> sampler,
            Supplier<Optional<ClusterView>> views,
            BiFunction<NodeId, String, Channel> channels,
            Clock clock) {
        this.sampler = sampler;
        this.views = views;
        this.channels = channels;
        this.own = new ReusedAnswer<>(clock, sampler);
        this.all = new ReusedAnswer<>(clock, this::survey);
    }

    /** Fails if the own storage does. Other storages that do not answer are left out. */
    public CompletionStage<List<DatabaseSize>> sizes() {
        boolean lacksSome = views.get()
                .flatMap(view -> view.agreement()
                        .map(Agreement::layout)
                        .filter(layout -> PartitionShape.readers(layout).count(view.self()) < layout.partitions()))
                .isPresent();
        return lacksSome ? all.within(reuseNanos()) : sampler.get();
    }

    /** The answer to the survey of another member. */
    public CompletionStage<GetActivityResponse> answer() {
        return own.within(reuseNanos())
                .thenApply(DatabaseSurvey::encode)
                .exceptionally(_ -> GetActivityResponse.getDefaultInstance());
    }

    private long reuseNanos() {
        return REUSE_NANOS_PER_MEMBER
                * views.get().map(view -> view.members().size()).orElse(1);
    }

    private CompletionStage<List<DatabaseSize>> survey() {
        ClusterView view = views.get().orElseThrow();
        Agreement agreed = view.agreement().orElseThrow();
        Multiset<NodeId> readers = PartitionShape.readers(agreed.layout());
        List<CompletableFuture<WeightedSizes>> answers = readers.elementSet().stream()
                .filter(node -> agreed.regionOf(node).equals(agreed.regionOf(view.self())))
                .map(node -> ask(node, readers.count(node), view).toCompletableFuture())
                .toList();
        return CompletableFuture.allOf(answers.toArray(CompletableFuture[]::new))
                .thenApply(
                        _ -> mean(answers.stream().map(CompletableFuture::join).toList()));
    }

    private CompletionStage<WeightedSizes> ask(NodeId node, int partitions, ClusterView view) {
        if (node.equals(view.self())) {
            return own.within(reuseNanos()).thenApply(sizes -> new WeightedSizes(partitions, sizes));
        }
        Optional<String> address = view.member(node)
                .filter(Member::isLive)
                .flatMap(member -> member.addresses().storage());
        return address.isEmpty()
                ? CompletableFuture.completedFuture(WeightedSizes.NONE)
                : new UnaryReply<GetActivityResponse, WeightedSizes>(
                                response -> decode(response, partitions), _ -> WeightedSizes.NONE)
                        .send(
                                NodeServiceGrpc.newStub(channels.apply(node, address.get())),
                                TIMEOUT_NANOS,
                                NodeServiceGrpc.NodeServiceStub::getActivity,
                                QUESTION);
    }

    /** If all storages have answered, each partition counts equally often, however the keys are spread. */
    static List<DatabaseSize> mean(List<WeightedSizes> answers) {
        double partitions = answers.stream().mapToInt(WeightedSizes::partitions).sum();
        List<DatabaseSize> means = new ArrayList<>();
        for (int database = DatabaseSize.STRICT; database < DatabaseKeys.COUNT; database++) {
            double keys = sum(answers, database, DatabaseSize::keys);
            double expiring = sum(answers, database, DatabaseSize::expiring);
            double ttlMillis = sum(answers, database, size -> (double) size.expiring() * size.averageTtlMillis());
            if (keys > 0) {
                means.add(new DatabaseSize(
                        database,
                        Math.max(1, Math.round(keys / partitions)),
                        Math.round(expiring / partitions),
                        Math.round(ttlMillis / Math.max(1, expiring))));
            }
        }
        return means;
    }

    private static double sum(List<WeightedSizes> answers, int database, ToDoubleFunction<DatabaseSize> figure) {
        return answers.stream()
                .mapToDouble(answer -> answer.partitions
                        * answer.sizes.stream()
                                .filter(size -> size.database() == database)
                                .mapToDouble(figure)
                                .sum())
                .sum();
    }

    private static GetActivityResponse encode(List<DatabaseSize> sizes) {
        DatabaseEstimates.Builder estimates = DatabaseEstimates.newBuilder();
        sizes.forEach(size -> estimates
                .addSizesBuilder()
                .setDatabase(size.database())
                .setKeys(size.keys())
                .setExpiring(size.expiring())
                .setAverageTtlMillis(size.averageTtlMillis()));
        return GetActivityResponse.newBuilder()
                .addNodes(NodeActivity.newBuilder()
                        .setSources(ActivitySources.newBuilder().setDatabases(estimates)))
                .build();
    }

    private static WeightedSizes decode(GetActivityResponse response, int partitions) {
        if (response.getNodesCount() == 0 || !response.getNodes(0).getSources().hasDatabases()) {
            return WeightedSizes.NONE;
        }
        return new WeightedSizes(
                partitions,
                response.getNodes(0).getSources().getDatabases().getSizesList().stream()
                        .map(size -> new DatabaseSize(
                                size.getDatabase(), size.getKeys(), size.getExpiring(), size.getAverageTtlMillis()))
                        .toList());
    }
}
