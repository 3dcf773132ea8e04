package io.dotkv.replication.move;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.ports.SeededRandom;
import io.dotkv.kernel.simulated.SimulatedTime;
import io.dotkv.replication.AgreeingCluster;
import io.dotkv.replication.api.ReplicationPorts;
import io.dotkv.replication.api.ReplicationSettings;
import io.dotkv.replication.route.TopologyTracker;
import io.dotkv.replication.route.UnreachableStorage;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.PartitionClock;
import io.dotkv.storage.api.PullMessage;
import io.dotkv.storage.api.ReleasedPartition;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.Storage;
import io.dotkv.storage.api.StorageCall;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

class HandoffTest {
    private static final PartitionId PARTITION = new PartitionId(0);
    private static final List<ReleasedPartition> RELEASED = List.of(new ReleasedPartition(PARTITION, 1));
    private static final DotSet EVENTS = DotSet.upTo(new Actor(1, 1), 5);

    private final List<List<ReleasedPartition>> told = new ArrayList<>();
    private final List<DotSet> askedWriteIds = new ArrayList<>();
    private final SimulatedTime time = new SimulatedTime(1);
    private final Storage refusing = new UnreachableStorage(new NodeId("any")) {
        @Override
        public boolean isReachable() {
            return true;
        }
    };

    /** A member that has all events, and takes each message. */
    private final Storage member = new UnreachableStorage(new NodeId("b")) {
        @Override
        public boolean isReachable() {
            return true;
        }

        @Override
        @SuppressWarnings("unchecked")
        public <R> CompletionStage<Outcome<R>> call(StorageCall<R> call) {
            Object answer = call instanceof Requests.Clocks
                    ? List.of(new PartitionClock(PARTITION, EVENTS, "b/1", true, List.of()))
                    : 0;
            return CompletableFuture.completedStage(new Outcome.Done<>((R) answer));
        }
    };

    /** A former replica whose full answers break off after their rows. */
    private final Storage breakingOff = new UnreachableStorage(new NodeId("a")) {
        @Override
        public CompletionStage<Outcome<Integer>> pull(
                Requests.Pull request, Function<PullMessage, CompletionStage<?>> taker) {
            askedWriteIds.add(request.clocks().getFirst().unnamed());
            PullMessage.KeyRange all = new PullMessage.KeyRange(Bytes.EMPTY, Optional.empty(), EVENTS);
            return taker.apply(new PullMessage.Rows(PARTITION, 1, List.of(), Optional.of(all), EVENTS, List.of()))
                    .thenApply(_ -> Outcome.unknown("the connection has closed"));
        }
    };

    /** The storage may have deleted the partition by itself, and then no pull would ever succeed. */
    @Test
    void aFailedPullIsToldSoThatTheStorageIsAskedWhatItStillHas() {
        Handoff handoff = handoff(refusing, refusing);
        handoff.released(RELEASED);

        pullOnce(handoff);

        assertThat(told).containsExactly(List.of());
    }

    @Test
    void afterAFullAnswerHasBrokenOffTheMemberAsksForAllWriteIds() {
        Handoff handoff = handoff(breakingOff, member);
        handoff.released(List.of());
        handoff.released(RELEASED);

        pullOnce(handoff);
        pullOnce(handoff);

        assertThat(askedWriteIds).containsExactly(DotSet.EMPTY, EVENTS);
    }

    @Test
    void aPartitionThatAnEarlierProcessReleasedIsHandedOverWithAllWriteIds() {
        Handoff handoff = handoff(breakingOff, member);
        handoff.released(RELEASED);

        pullOnce(handoff);

        assertThat(askedWriteIds).containsExactly(EVENTS);
    }

    private Handoff handoff(Storage own, Storage other) {
        Handoff handoff = new Handoff(
                own,
                new ReplicationPorts(
                        time, time, time, Runnable::run, new SeededRandom(1), ReplicationSettings.DEFAULTS, _ -> {}),
                told::add);
        handoff.topology(new TopologyTracker(
                        Optional.of(own), (_, _) -> Optional.of(other), ReplicationSettings.DEFAULTS.calls())
                .of(new AgreeingCluster(1, 3, "a", "b").now())
                .orElseThrow());
        return handoff;
    }

    private void pullOnce(Handoff handoff) {
        handoff.tick();
        time.runFor(1_000_000_000);
    }
}
