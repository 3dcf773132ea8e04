package io.dotkv.replication.epoch;

import com.google.common.collect.ImmutableSortedMap;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.HomeCensus;
import io.dotkv.replication.api.ReplicationPorts;
import io.dotkv.replication.route.Topology;
import io.dotkv.storage.api.EpochRequest;
import io.dotkv.storage.api.HomeCall;
import io.dotkv.storage.api.HomeEpoch;
import io.dotkv.storage.api.HomePromise;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;

/**
 * Reads the promises of the replicas for a {@link HomeCensus}. It asks for no lease, so it neither causes nor delays a
 * change of a home. On the scheduler of the layer.
 */
public final class CensusPoll {
    private static final HomeCensus VACANT = new HomeCensus(ImmutableSortedMap.of(), 1, 0);
    private static final HomeCensus UNKNOWN = new HomeCensus(ImmutableSortedMap.of(), 0, 1);

    private CensusPoll() {}

    public static CompletionStage<HomeCensus> run(Topology topology, ReplicationPorts ports) {
        List<CompletableFuture<HomeCensus>> groups = HomeGroup.allOf(topology).stream()
                .map(group -> poll(group, ports).toCompletableFuture())
                .toList();
        return CompletableFuture.allOf(groups.toArray(CompletableFuture[]::new))
                .thenApply(_ -> HomeCensus.sum(
                        groups.stream().map(CompletableFuture::join).toList()));
    }

    private static CompletionStage<HomeCensus> poll(HomeGroup group, ReplicationPorts ports) {
        List<EpochRequest> reports = group.electorates().stream()
                .map(each -> new EpochRequest(each.partition(), EpochRequest.Action.LEASE, HomeEpoch.NONE))
                .toList();
        HomeCall.Poll call = new HomeCall.Poll(
                group.topology().placement(),
                reports,
                List.of(),
                0,
                ports.clock().monotonicNanos() + Canvass.PATIENCE_NANOS);
        boolean hasEpochs = group.electorates().stream().anyMatch(each -> hasEpochs(group, each));
        return new Canvass<HomeCall.PollAnswer>(
                        group, ports.scheduler(), some -> group.majority().isReachedBy(some.answered()))
                .call(hasEpochs ? group.responding() : 0, _ -> call)
                .thenApply(answers -> HomeCensus.sum(IntStream.range(0, reports.size())
                        .mapToObj(at -> count(group, answers, at))
                        .toList()));
    }

    private static boolean hasEpochs(HomeGroup group, Electorate electorate) {
        return group.topology().hasEpochs(electorate.partition(), Consistency.DEFAULT);
    }

    private static HomeCensus count(HomeGroup group, Canvass<HomeCall.PollAnswer> answers, int at) {
        Electorate electorate = group.electorates().get(at);
        if (!hasEpochs(group, electorate)) {
            // Without epochs, commands run at the first replica that responds.
            long responding = group.responding() & electorate.majority().group();
            return responding == 0 ? UNKNOWN : servedBy(group, electorate, Long.numberOfTrailingZeros(responding));
        }
        PromiseTally tally = new PromiseTally(
                electorate,
                IntStream.range(0, group.replicas().size())
                        .mapToObj(replica -> answers.answerOf(replica)
                                .map(answer -> answer.promises().get(at))
                                .orElse(answers.isSlow(replica) ? HomePromise.UNKNOWN : HomePromise.ABSENT))
                        .toList());
        HomeEpoch epoch = tally.inForce();
        if (!epoch.isNone() && (tally.isServed(epoch) || tally.isAwaited(epoch))) {
            return servedBy(group, electorate, electorate.homeOf(epoch));
        }
        return tally.hasMajority() ? VACANT : UNKNOWN;
    }

    private static HomeCensus servedBy(HomeGroup group, Electorate electorate, int replica) {
        return new HomeCensus(
                ImmutableSortedMap.of(
                        electorate.partition(), group.replicas().get(replica).node()),
                0,
                0);
    }
}
