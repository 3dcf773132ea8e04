package io.dotkv.replication;

import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import io.dotkv.replication.route.UnreachableStorage;
import io.dotkv.storage.api.EpochRequest;
import io.dotkv.storage.api.HomeCall;
import io.dotkv.storage.api.HomePromise;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.PartitionClock;
import io.dotkv.storage.api.PullMessage;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.StorageCall;
import io.dotkv.storage.replica.EpochAcceptor;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** A storage with real promises and no rows. Each partition has one event, which a test can take from it. */
public final class PromisingStorage extends UnreachableStorage {

    private static final DotSet EVENT = DotSet.of(new Dot(new Actor(1, 1), 1));

    public final Set<PartitionId> lacking = new TreeSet<>();

    /** The members that any poll has named as ones to avoid. */
    public final Set<Integer> blamed = new TreeSet<>();

    public HomePromise.Standing standing = HomePromise.Standing.READY;
    public boolean isUp = true;
    public boolean isSilent;
    public boolean hasPrograms;
    public boolean answersPolls = true;
    public boolean answersPulls = true;
    public boolean answersClocks = true;
    public int pullsToRefuse;
    public int polls;

    private final PromisingCluster cluster;
    private final Map<PartitionId, EpochAcceptor> acceptors = new TreeMap<>();

    PromisingStorage(NodeId node, PromisingCluster cluster) {
        super(node);
        this.cluster = cluster;
    }

    public EpochAcceptor acceptor(PartitionId partition) {
        return acceptors.computeIfAbsent(partition, _ -> new EpochAcceptor());
    }

    @Override
    public boolean isReachable() {
        return isUp;
    }

    @Override
    public boolean isSilent() {
        return isSilent;
    }

    @Override
    public <R> CompletionStage<Outcome<R>> call(StorageCall<R> call) {
        return switch (call) {
            case HomeCall.Poll poll -> {
                polls++;
                if (!answersPolls) {
                    yield new CompletableFuture<>();
                }
                blamed.addAll(poll.avoided());
                List<HomePromise> promises =
                        poll.requests().stream().map(this::take).toList();
                yield poll.answeredBy(soon(new HomeCall.PollAnswer(promises, List.copyOf(blamed), false, 0)));
            }
            case Requests.Clocks read ->
                answersClocks
                        ? read.answeredBy(soon(
                                read.partitions().stream().map(this::clockOf).toList()))
                        : new CompletableFuture<>();
            default -> super.call(call);
        };
    }

    private HomePromise take(EpochRequest request) {
        EpochAcceptor acceptor = acceptor(request.partition());
        acceptor.take(request, false, cluster.time.monotonicNanos());
        if (!hasPrograms && acceptor.close()) {
            acceptor.resign(request.expected());
        }
        return acceptor.report(standing, cluster.time.monotonicNanos());
    }

    private PartitionClock clockOf(PartitionId partition) {
        return new PartitionClock(
                partition,
                lacking.contains(partition) ? DotSet.EMPTY : EVENT,
                "x/y",
                true,
                List.of(),
                DotSet.EMPTY,
                cluster.placementOf(partition).version());
    }

    @Override
    public CompletionStage<Outcome<Integer>> pull(
            Requests.Pull request, Function<PullMessage, CompletionStage<?>> taker) {
        if (!answersPulls) {
            return new CompletableFuture<>();
        } else if (pullsToRefuse > 0) {
            pullsToRefuse--;
            return super.pull(request, taker);
        }
        request.clocks().forEach(each -> cluster.storage(request.node()).lacking.remove(each.partition()));
        return soon(0);
    }

    private <T> CompletionStage<Outcome<T>> soon(T answer) {
        return CompletableFuture.supplyAsync(
                () -> Outcome.done(answer), task -> cluster.time.schedule(task, PromisingCluster.MILLI));
    }
}
