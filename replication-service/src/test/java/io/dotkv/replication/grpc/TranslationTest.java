package io.dotkv.replication.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.rpc.ErrorInfo;
import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import io.dotkv.proto.replication.v1.DeleteRequest;
import io.dotkv.proto.replication.v1.GetRequest;
import io.dotkv.proto.replication.v1.Outcome;
import io.dotkv.proto.replication.v1.PutRequest;
import io.dotkv.proto.replication.v1.PutResponse;
import io.dotkv.proto.replication.v1.ReplicationServiceGrpc;
import io.dotkv.proto.replication.v1.ScrubFinding;
import io.dotkv.proto.replication.v1.ScrubRequest;
import io.dotkv.proto.replication.v1.ScrubResponse;
import io.dotkv.proto.replication.v1.WriteOutcome;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.ContextToken;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.api.ScrubJob;
import io.dotkv.replication.api.ScrubReport;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What a request becomes in the layer, and what a client gets of the layer's result. */
@Tag("integration")
class TranslationTest {

    private static final List<NodeId> NODES = List.of(new NodeId("a"), new NodeId("b"));
    private static final Dot DOT = new Dot(new Actor(2, 3), 40);
    private static final ContextToken CONTEXT = new ContextToken("context");
    private static final PutRequest PUT = PutRequest.newBuilder()
            .setKey("k")
            .setValue("v")
            .setContext(CONTEXT.text())
            .setConsistency(io.dotkv.proto.replication.v1.Consistency.ALL)
            .setRequestId("r")
            .build();

    private final ScriptedReplication behind = new ScriptedReplication();

    @AutoClose
    private final Served served = new Served(behind);

    private ReplicationServiceGrpc.ReplicationServiceFutureStub calls() {
        return ReplicationServiceGrpc.newFutureStub(served.channel()).withDeadlineAfter(20, TimeUnit.SECONDS);
    }

    @Test
    void aWriteArrivesAsItWasGivenAndIsToEndBeforeItsClientGivesItUp() throws Exception {
        var _ = calls().put(PUT);
        Operation.Write arrived = (Operation.Write) behind.asked.take();
        assertThat(arrived)
                .isEqualTo(new Operation.Write(
                        Key.of("k"),
                        Optional.of(Bytes.utf8("v")),
                        Optional.of(CONTEXT),
                        Consistency.ALL,
                        "r",
                        arrived.deadlineNanos()));
        assertThat(arrived.deadlineNanos() - SingleNode.CLOCK.monotonicNanos())
                .isLessThanOrEqualTo(TimeUnit.MILLISECONDS.toNanos(19_900));
    }

    @Test
    void aReadArrivesWithItsSession() throws Exception {
        var _ = calls().get(GetRequest.newBuilder()
                .setKey("k")
                .setContext(CONTEXT.text())
                .setMonotonic(true)
                .build());
        Operation.Read arrived = (Operation.Read) behind.asked.take();
        assertThat(arrived.session()).contains(CONTEXT);
        assertThat(arrived.monotonic()).isTrue();
    }

    @Test
    void aWriteThatTheCallerCancelsIsCancelledInTheLayer() throws Exception {
        Future<PutResponse> call = calls().put(PUT);
        behind.asked.take();
        assertThat(behind.writeOf("r")).isNotDone();
        call.cancel(true);
        assertThatThrownBy(() -> behind.writeOf("r").get(1, TimeUnit.MINUTES))
                .isInstanceOf(CancellationException.class);
    }

    @ParameterizedTest
    @EnumSource(Failure.Reason.class)
    void everyReasonComesBackWithItsMessage(Failure.Reason reason) {
        behind.writeOf("r").complete(new Result.NotApplied<>(new Failure(reason, "Why, with ümlauts.")));
        com.google.rpc.Status status = Statuses.of(() -> served.blocking()
                .delete(DeleteRequest.newBuilder().setKey("k").setRequestId("r").build()));
        assertThat(status.getMessage()).isEqualTo("Why, with ümlauts.");
        assertThat(Statuses.detail(status, ErrorInfo.class).getReason()).isEqualTo(reason.name());
        assertThat(Statuses.detail(status, WriteOutcome.class).getOutcome()).isEqualTo(Outcome.NOT_APPLIED);
    }

    @Test
    void anUnknownOutcomeComesBackWithAllThatIsKnown() {
        behind.writeOf("r")
                .complete(new Result.Unknown<>(new Failure(
                        Failure.Reason.DEADLINE, "Too late.", new Failure.Progress(3, NODES, Optional.of(DOT)))));
        assertThat(Statuses.detail(Statuses.of(() -> served.blocking().put(PUT)), WriteOutcome.class))
                .isEqualTo(WriteOutcome.newBuilder()
                        .setOutcome(Outcome.UNKNOWN)
                        .setRequired(3)
                        .setRequestId("r")
                        .setDot("2.3:40")
                        .addAllAcknowledgedBy(List.of("a", "b"))
                        .build());
    }

    @Test
    void aScrubArrivesAsItWasOrderedAndEachFindingComesBackOnce() throws Exception {
        behind.scrubReports.add(report(1, "one"));
        behind.scrubReports.add(report(2, "one", "two"));
        behind.scrub.complete(new Result.Done<>(report(4, "one", "two", "three")));
        List<ScrubResponse> heard = new ArrayList<>();
        served.blocking()
                .scrub(ScrubRequest.newBuilder()
                        .addPartitions(7)
                        .setBytesPerSecond(1 << 20)
                        .build())
                .forEachRemaining(heard::add);
        assertThat(behind.scrubs.take()).isEqualTo(new ScrubJob(Set.of(new PartitionId(7)), 1 << 20));
        assertThat(heard)
                .flatExtracting(ScrubResponse::getFindingsList)
                .extracting(ScrubFinding::getSentence)
                .containsExactly("one", "two", "three");
        assertThat(heard.getLast().getPartitionsDone()).isEqualTo(4);
        assertThat(heard.getLast().getIsOver()).isTrue();
    }

    @Test
    void aScrubThatDoesNotBeginSaysWhy() {
        behind.scrub.complete(new Result.NotApplied<>(new Failure(Failure.Reason.OVERLOADED, "Another one runs.")));
        assertThatThrownBy(() -> served.blocking()
                        .scrub(ScrubRequest.getDefaultInstance())
                        .next())
                .hasMessage("RESOURCE_EXHAUSTED: Another one runs.");
    }

    private static ScrubReport report(int done, String... findings) {
        List<ScrubReport.Finding> found = Arrays.stream(findings)
                .map(finding -> new ScrubReport.Finding(new PartitionId(7), finding))
                .toList();
        return new ScrubReport(4, done, 1, 10, 1_000, 3, 1, 2, 5, 6, found);
    }
}
