package io.dotkv.telemetry.activity;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.cluster.api.Addresses;
import io.dotkv.cluster.api.Agreement;
import io.dotkv.cluster.api.ClusterView;
import io.dotkv.cluster.api.Health;
import io.dotkv.cluster.api.Member;
import io.dotkv.cluster.api.layout.Formation;
import io.dotkv.cluster.api.state.ClusterState;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.NodeId;
import io.dotkv.proto.node.v1.GetHealthRequest;
import io.dotkv.proto.node.v1.GetHealthResponse;
import io.dotkv.proto.node.v1.Standing;
import io.dotkv.proto.storage.v1.DescribeResponse;
import io.grpc.Status;
import java.net.ConnectException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Three members hold four partitions, and n1 asks. */
class HealthSurveyTest {
    private static final List<NodeId> NODES =
            Stream.of("n1", "n2", "n3").map(NodeId::new).toList();
    private static final Agreement AGREED = Agreement.of(ClusterState.first(
            new Formation("0".repeat(32), Bytes.wrap(new byte[32]), NODES, List.of("a", "b", "c"), 4, 3)));

    private final SteppedClock clock = new SteppedClock();
    private final Map<String, Health> members =
            new TreeMap<>(Map.of("n1", Health.ALIVE, "n2", Health.ALIVE, "n3", Health.ALIVE));
    private final Map<String, CompletableFuture<DescribeResponse>> storages = new HashMap<>();
    private final List<String> asked = new ArrayList<>();
    private final HealthSurvey survey = new HealthSurvey(
            () -> Optional.of(view()),
            List::of,
            (node, _, _) -> {
                asked.add(node.name());
                return storages.getOrDefault(node.name(), withoutVote());
            },
            Runnable::run,
            clock);

    private ClusterView view() {
        List<Member> seen = new ArrayList<>();
        members.forEach((name, health) -> {
            Optional<String> at = Optional.of(name + ":1");
            seen.add(new Member(new NodeId(name), 1, health, new Addresses(at, at, at, at), name, 1, name, "", 0));
        });
        return new ClusterView(NODES.getFirst(), 3, Optional.of(AGREED), seen);
    }

    private static CompletableFuture<DescribeResponse> withoutVote(Integer... partitions) {
        return CompletableFuture.completedFuture(DescribeResponse.newBuilder()
                .setPartitions(4)
                .setPartitionsNotVoting(partitions.length)
                .addAllWithoutVote(List.of(partitions))
                .build());
    }

    private GetHealthResponse ask() {
        return survey.answer(GetHealthRequest.getDefaultInstance())
                .toCompletableFuture()
                .join();
    }

    private GetHealthResponse askLater() {
        clock.nanos += TimeUnit.SECONDS.toNanos(1);
        return ask();
    }

    @Test
    void liveMembersAreNoQuorumWhileTheirReplicasDoNotVote() {
        assertThat(ask().getStanding()).isEqualTo(Standing.STANDING_WHOLE);
        storages.put("n2", withoutVote(0, 1));
        storages.put("n3", withoutVote(1, 2));

        GetHealthResponse health = askLater();

        assertThat(health.getStanding()).isEqualTo(Standing.STANDING_UNAVAILABLE);
        assertThat(health.getVerdict()).startsWith("All nodes are up: 1 of 4 partitions cannot serve QUORUM");
        assertThat(List.of(health.getPartitionsWhole(), health.getPartitionsWithoutQuorum()))
                .containsExactly(1, 1);
        assertThat(health.getMembersList()).isEmpty();
    }

    @Test
    void aSilentStorageIsUnknownWhileItsMemberIsAliveAndOneThatRefusesConnectionsIsDown() {
        storages.put("n3", CompletableFuture.failedFuture(Status.DEADLINE_EXCEEDED.asException()));
        assertThat(ask().getVerdict()).endsWith("Whether the partitions of n3 vote is unknown.");
        members.put("n3", Health.SUSPECT);
        assertThat(askLater().getVerdict()).startsWith("n3 is down");
        storages.put(
                "n2",
                CompletableFuture.failedFuture(
                        Status.UNAVAILABLE.withCause(new ConnectException()).asException()));
        assertThat(askLater().getVerdict()).startsWith("n2 and n3 are down");
    }

    @Test
    void callersShareASurveyOfTheLiveMembersForATimeThatGrowsWithTheMembers() {
        members.put("n3", Health.DEAD);
        assertThat(ask()).isEqualTo(ask());
        assertThat(asked).containsExactly("n1", "n2");
        for (int number = members.size(); number < 200; number++) {
            members.put("other" + number, Health.DEAD);
        }
        clock.nanos += TimeUnit.MILLISECONDS.toNanos(3_999);
        var _ = ask();
        clock.nanos += TimeUnit.SECONDS.toNanos(36);
        var _ = survey.forMetrics();
        assertThat(asked).hasSize(2);
        var _ = ask();
        assertThat(asked).hasSize(4);
    }
}
