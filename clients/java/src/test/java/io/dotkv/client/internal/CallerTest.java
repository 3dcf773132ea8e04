package io.dotkv.client.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.dotkv.client.call.Credentials;
import io.dotkv.client.call.Endpoint;
import io.dotkv.client.call.NotAppliedException;
import io.dotkv.client.call.RefusedException;
import io.dotkv.client.call.Retry;
import io.dotkv.client.call.UnknownOutcomeException;
import io.dotkv.kernel.testkit.Until;
import io.dotkv.proto.replication.v1.PutRequest;
import io.dotkv.proto.replication.v1.PutResponse;
import io.dotkv.proto.replication.v1.ReplicationServiceGrpc;
import io.grpc.Status;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Discovery, routing, retries and limits, against servers that fail on request. */
@Tag("integration")
class CallerTest {
    private static final Duration LONG = Duration.ofMinutes(10);
    private static final ByteString KEY = ByteString.copyFromUtf8("cart:42");

    @AutoClose
    private final ScriptedNode a = new ScriptedNode("a");

    @AutoClose
    private final ScriptedNode b = new ScriptedNode("b");

    @AutoClose
    @SuppressWarnings("NullAway.Init")
    private Caller caller;

    CallerTest() throws IOException {}

    private void connect(int maxInFlight, long maxBytes) {
        caller = Caller.connect(
                new ClientSettings(List.of(a.endpoint), Credentials.NONE, true, true, maxInFlight, maxBytes),
                LONG,
                Retry.FAIL_OVER);
    }

    private void connect() {
        connect(1024, 1 << 20);
    }

    private void layOut(long version, ScriptedNode... replicas) {
        for (ScriptedNode node : List.of(a, b)) {
            node.replicas = List.of(replicas);
            node.layoutVersion = version;
        }
    }

    private void connectWithBPreferred() {
        layOut(1, b, a);
        connect();
        awaitOrder(b, a);
    }

    private void awaitOrder(ScriptedNode... nodes) {
        List<Endpoint> order = Stream.of(nodes).map(node -> node.endpoint).toList();
        Until.isTrue("the order of the nodes", () -> caller.endpointsFor(KEY).equals(order));
    }

    private static Call<PutRequest, PutResponse> put(String requestId, int valueBytes) {
        PutRequest put = PutRequest.newBuilder()
                .setRawKey(KEY)
                .setRawValue(ByteString.copyFrom(new byte[valueBytes]))
                .setRequestId(requestId)
                .build();
        return Call.write(ReplicationServiceGrpc.getPutMethod(), put, requestId).about(KEY);
    }

    private static String storedBy(CompletableFuture<PutResponse> put) {
        return Blocking.await(put).getAcknowledgedBy(0);
    }

    @Test
    void smallCallsGoThroughThePipelineOfThePreferredReplicaAndLargeOnesAlone() {
        connectWithBPreferred();
        assertThat(storedBy(caller.call(put("small", 10)))).isEqualTo("b");
        assertThat(storedBy(caller.call(put("large", 100_000)))).isEqualTo("b");
        assertThat(b.piped).extracting(PutRequest::getRequestId).containsExactly("small");
        assertThat(b.single).extracting(PutRequest::getRequestId).containsExactly("large");
    }

    @Test
    void aNodeThatHasLeftIsForgotten() {
        connectWithBPreferred();
        layOut(2, a);
        awaitOrder(a);
    }

    @Test
    void aPublishedAddressAtWhichAnotherClusterAnswersIsNotUsed() {
        layOut(1, b, a);
        b.clusterId = "another";
        connect();
        Until.isTrue("the address was probed again", () -> b.probes.get() > 1);
        assertThat(caller.endpointsFor(KEY)).containsExactly(a.endpoint);
    }

    @Test
    void aWriteWhoseNodeDiesIsTheSameWriteAtTheNext() {
        connectWithBPreferred();
        b.hangs = true;
        CompletableFuture<PutResponse> put = caller.call(put("one", 10));
        Until.isTrue("the put has arrived", () -> !b.piped.isEmpty());
        b.close();
        assertThat(storedBy(put)).isEqualTo("a");
        assertThat(a.requestIds()).containsExactly("one");
        assertThat(b.piped).extracting(PutRequest::getRetry).containsExactly(false);
        assertThat(a.single).extracting(PutRequest::getRetry).containsExactly(true);
    }

    @Test
    void anAttemptAfterOneThatWasNotAppliedIsNoRetry() {
        connectWithBPreferred();
        b.answer = Status.RESOURCE_EXHAUSTED;

        assertThat(storedBy(caller.call(put("one", 10)))).isEqualTo("a");
        assertThat(a.single).extracting(PutRequest::getRetry).containsExactly(false);
    }

    @Test
    void aNodeThatHangsComesLastUntilItAnswersAgain() {
        connectWithBPreferred();
        b.hangs = true;
        assertThat(storedBy(caller.withAttemptTimeout(Duration.ofMillis(200)).call(put("one", 10))))
                .isEqualTo("a");
        awaitOrder(a, b);
        b.hangs = false;
        b.unanswered.forEach(Runnable::run);
        awaitOrder(b, a);
    }

    @Test
    void aRefusalIsNotRetried() {
        connectWithBPreferred();
        b.answer = Status.INVALID_ARGUMENT;
        assertThatThrownBy(() -> storedBy(caller.call(put("one", 10)))).isInstanceOf(RefusedException.class);
        assertThat(a.requestIds()).isEmpty();
    }

    @Test
    void aRefusalAfterAnUnknownOutcomeIsAnUnknownOutcome() {
        connectWithBPreferred();
        b.answer = Status.ABORTED;
        a.answer = Status.PERMISSION_DENIED;
        assertThatThrownBy(() -> storedBy(caller.call(put("one", 10))))
                .isInstanceOfSatisfying(
                        UnknownOutcomeException.class,
                        failure -> assertThat(failure.requestId()).contains("one"));
    }

    @Test
    void aChangeWithoutAnIdIsNotRepeatedAfterAnUnknownOutcome() {
        connectWithBPreferred();
        b.answer = Status.ABORTED;
        var change = Call.atMostOnce(ReplicationServiceGrpc.getPutMethod(), PutRequest.getDefaultInstance());
        assertThatThrownBy(() -> storedBy(caller.call(change.about(KEY)))).isInstanceOf(UnknownOutcomeException.class);
        assertThat(a.requestIds()).isEmpty();
    }

    @Test
    void theEndOfAStreamSaysNothingOfAWriteInIt() {
        connect();
        a.hangs = true;
        CompletableFuture<PutResponse> put = caller.call(put("one", 10));
        Until.isTrue("the put has arrived", () -> !a.piped.isEmpty());
        a.answer = Status.INVALID_ARGUMENT;
        a.pipeline.onError(Status.RESOURCE_EXHAUSTED.asException());
        assertThatThrownBy(() -> storedBy(put)).isInstanceOf(UnknownOutcomeException.class);
    }

    @Test
    void aNodeWithoutPipelinesGetsSingleCalls() {
        a.hasPipeline = false;
        connect();
        assertThat(storedBy(caller.call(put("one", 10)))).isEqualTo("a");
        assertThat(storedBy(caller.call(put("two", 10)))).isEqualTo("a");
        assertThat(a.requestIds()).containsExactly("one", "two");
    }

    @Test
    void aWriteThatReachedNobodyWasNotApplied() {
        a.close();
        Until.isTrue("the port is closed", a::isClosed);
        connect();
        assertThatThrownBy(() -> storedBy(caller.withRetry(Retry.EACH_NODE_ONCE).call(put("one", 10))))
                .isInstanceOfSatisfying(
                        NotAppliedException.class,
                        failure -> assertThat(failure.isConnectionRefused()).isTrue());
    }

    @Test
    void callsBeyondTheLimitsWaitOrAreRefused() {
        a.hangs = true;
        connect(1, 5_000);
        CompletableFuture<PutResponse> first = caller.call(put("first", 1_000));
        CompletableFuture<PutResponse> second = caller.call(put("second", 1_000));
        assertThatThrownBy(
                        () -> storedBy(caller.withTimeout(Duration.ofMillis(50)).call(put("late", 10))))
                .isExactlyInstanceOf(NotAppliedException.class);
        assertThatThrownBy(() -> storedBy(caller.call(put("large", 3_000))))
                .isInstanceOfSatisfying(
                        NotAppliedException.class,
                        failure -> assertThat(failure.reason()).isEqualTo("CLIENT_OVERLOADED"));
        Until.isTrue("the first has arrived", () -> !a.piped.isEmpty());
        assertThat(a.requestIds()).containsExactly("first");
        a.hangs = false;
        a.unanswered.forEach(Runnable::run);
        assertThat(List.of(storedBy(first), storedBy(second))).containsOnly("a");
        assertThat(a.requestIds()).containsExactly("first", "second");
    }

    @Test
    void aCallThatHasEndedLeavesItsBytesToTheNext() {
        a.hangs = true;
        connect(8, 5_000);
        CompletableFuture<PutResponse> both =
                caller.call(put("first", 3_000)).thenCompose(stored -> caller.call(put("second", 3_000)));
        Until.isTrue("the first has arrived", () -> !a.unanswered.isEmpty());
        a.hangs = false;
        a.unanswered.forEach(Runnable::run);
        assertThat(storedBy(both)).isEqualTo("a");
    }

    @Test
    void closingEndsEveryCallWithItsOutcome() {
        a.hangs = true;
        connect(1, 5_000);
        CompletableFuture<PutResponse> sent = caller.call(put("sent", 10));
        CompletableFuture<PutResponse> waiting = caller.call(put("waiting", 10));
        CompletableFuture<PutResponse> repeated =
                caller.call(put("repeated", 10).retry(true));
        Until.isTrue("the first has arrived", () -> !a.piped.isEmpty());
        caller.close();
        assertThatThrownBy(() -> storedBy(sent)).isInstanceOf(UnknownOutcomeException.class);
        assertThatThrownBy(() -> storedBy(waiting)).isInstanceOf(NotAppliedException.class);
        assertThatThrownBy(() -> storedBy(repeated)).isInstanceOf(UnknownOutcomeException.class);
        assertThatThrownBy(() -> storedBy(caller.call(put("later", 10)))).isInstanceOf(NotAppliedException.class);
    }

    @Test
    void aBlockingCallOnTheIoThreadIsRefused() {
        connect();
        CompletableFuture<String> nested =
                CompletableFuture.supplyAsync(() -> storedBy(caller.call(put("one", 10))), caller.scheduler());
        assertThatThrownBy(() -> Blocking.await(nested)).isInstanceOf(IllegalStateException.class);
        assertThat(storedBy(caller.call(put("two", 10)))).isEqualTo("a");
        assertThat(a.requestIds()).containsExactly("two");
    }

    @Test
    void keysAreInThePartitionsOfTheNodes() throws IOException {
        assertThat(Files.readAllLines(Path.of("../../examples/clients/partition-vectors.tsv")))
                .filteredOn(line -> !line.startsWith("#"))
                .isNotEmpty()
                .allSatisfy(line -> {
                    String[] columns = line.split("\t", -1);
                    assertThat(Routes.partitionOf(ByteString.copyFromUtf8(columns[0]), Integer.parseInt(columns[1])))
                            .isEqualTo(Integer.parseInt(columns[2]));
                });
    }
}
