package io.dotkv.acceptance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.dotkv.launcher.Run;
import io.dotkv.proto.replication.v1.Consistency;
import io.dotkv.proto.replication.v1.Outcome;
import io.dotkv.proto.replication.v1.PutRequest;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("acceptance")
final class DegradedClusterTest extends OnSharedCluster {
    @Test
    void withOneNodeDownEverythingWorksAndWithTwoOnlyOneDoes() {
        RunningNode survivor = cluster.node(1);
        Calls.put(survivor, "city", "Lisbon");
        cluster.node(3).kill();
        Calls.put(survivor, "city", "Porto");
        assertThat(Calls.values(Calls.get(survivor, "city", Consistency.QUORUM)))
                .containsExactly("Porto");

        cluster.node(2).kill();
        // The death of a process shows at once as broken streams; a request may still be on its way to it.
        Calls.await("n1 notices that it is alone", () -> {
            try {
                Calls.get(survivor, "nothing", Consistency.QUORUM);
                return false;
            } catch (StatusRuntimeException e) {
                return e.getStatus().getCode() == Status.Code.UNAVAILABLE;
            }
        });
        StatusRuntimeException refused =
                catchThrowableOfType(StatusRuntimeException.class, () -> Calls.put(survivor, "city", "Faro"));
        assertThat(refused.getStatus().getCode()).isEqualTo(Status.Code.UNAVAILABLE);
        assertThat(Calls.outcome(refused).orElseThrow().getOutcome()).isEqualTo(Outcome.NOT_APPLIED);
        StatusRuntimeException unread = catchThrowableOfType(
                StatusRuntimeException.class, () -> Calls.get(survivor, "city", Consistency.QUORUM));
        assertThat(unread.getStatus().getCode()).isEqualTo(Status.Code.UNAVAILABLE);

        assertThat(Calls.values(Calls.get(survivor, "city", Consistency.ONE))).containsExactly("Porto");
        Calls.put(survivor, "city", "Faro", "", Consistency.ONE);
        assertThat(Calls.values(Calls.get(survivor, "city", Consistency.ONE))).containsExactly("Faro");
    }

    @Test
    void aPausedNodeMakesOnlyThoseOutcomesUnknownThatAre() {
        RunningNode one = cluster.node(1);
        cluster.node(2).pause();
        Calls.put(one, "unknown", "at quorum");
        PutRequest atAll = PutRequest.newBuilder()
                .setKey("unknown")
                .setValue("at all")
                .setConsistency(Consistency.ALL)
                .build();
        StatusRuntimeException unknown = catchThrowableOfType(
                StatusRuntimeException.class,
                () -> one.replication().withDeadlineAfter(1, TimeUnit.SECONDS).put(atAll));
        assertThat(unknown.getStatus().getCode()).isEqualTo(Status.Code.DEADLINE_EXCEEDED);
        cluster.node(2).resume();
        Calls.await(
                "the write that was unknown is everywhere",
                () -> Calls.values(Calls.get(cluster.node(2), "unknown", Consistency.ALL))
                        .equals(List.of("at all")));
    }

    @Test
    void aNodeThatIsToldToStopFinishesWhatItHasAndComesBackWithEverything() {
        for (int index = 0; index < 50; index++) {
            Calls.put(cluster.node(2), "key-" + index, "value-" + index, "", Consistency.ALL);
        }
        int exitCode = cluster.node(2).stop();
        assertThat(exitCode).as("of SIGTERM").isZero();
        assertThat(cluster.node(2).logTail()).contains("has stopped");
        cluster.node(2).start().awaitServing();
        for (int index = 0; index < 50; index++) {
            assertThat(Calls.values(Calls.get(cluster.node(2), "key-" + index, Consistency.ONE)))
                    .containsExactly("value-" + index);
        }
    }

    @Test
    void convergeWaitsUntilANodeThatWasAwayHasEverythingAndSaysMeanwhileThatItCannotBeReached() {
        String endpoint = cluster.node(1).endpoint();
        cluster.node(3).kill();
        for (int number = 0; number < 20; number++) {
            Calls.put(cluster.node(1), "missed-" + number, "value");
        }
        String[] converge = {"cluster", "converge", "--wait", "--timeout", "2s", "--endpoint", endpoint};
        Run whileDown = Run.of(converge);
        assertThat(whileDown.exitCode()).isEqualTo(4);
        assertThat(whileDown.err() + whileDown.out()).contains("n3 ", "not reachable", "Timed out");
        assertThat(Calls.command(endpoint, "explain", "missed-1")).contains("value ", "What n3 has is not known");
        assertThat(Calls.command(endpoint, "cluster", "status")).contains("LACKS", "n3 lacks it.");
        cluster.node(3).start();
        assertThat(Calls.command(endpoint, "cluster", "converge", "--wait", "--timeout", "2m"))
                .contains("is on all of its replicas");
        for (int number = 0; number < 20; number++) {
            assertThat(Calls.values(Calls.get(cluster.node(3), "missed-" + number, Consistency.ONE)))
                    .containsExactly("value");
        }
    }
}
