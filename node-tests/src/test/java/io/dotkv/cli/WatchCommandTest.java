package io.dotkv.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.protobuf.Any;
import com.google.rpc.Code;
import com.google.rpc.ErrorInfo;
import com.google.rpc.Status;
import io.dotkv.launcher.Run;
import io.dotkv.proto.feed.v1.Change;
import io.dotkv.proto.feed.v1.CommitRequest;
import io.dotkv.proto.feed.v1.CommitResponse;
import io.dotkv.proto.feed.v1.FeedServiceGrpc;
import io.dotkv.proto.feed.v1.Kind;
import io.dotkv.proto.feed.v1.WatchRequest;
import io.dotkv.proto.feed.v1.WatchResponse;
import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.StatusProto;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code dotkv watch} against a node that gives scripted answers, and repeats the last one as its heartbeat. */
@Tag("integration")
class WatchCommandTest {
    private final List<WatchResponse> answers = new CopyOnWriteArrayList<>();
    private final List<String> commits = new CopyOnWriteArrayList<>();
    private final Server node;

    WatchCommandTest() throws IOException {
        node = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0))
                .addService(new FeedServiceGrpc.FeedServiceImplBase() {
                    @Override
                    public void watch(WatchRequest request, StreamObserver<WatchResponse> out) {
                        ServerCallStreamObserver<WatchResponse> stream = (ServerCallStreamObserver<WatchResponse>) out;
                        if (request.hasToken() && !request.getToken().equals("first")) {
                            out.onError(StatusProto.toStatusException(Status.newBuilder()
                                    .setCode(Code.INVALID_ARGUMENT_VALUE)
                                    .addDetails(Any.pack(ErrorInfo.newBuilder()
                                            .setReason("MALFORMED_TOKEN")
                                            .build()))
                                    .build()));
                            return;
                        }
                        stream.setOnCancelHandler(() -> {});
                        answers.forEach(out::onNext);
                        beat(stream);
                    }

                    @Override
                    public void commit(CommitRequest request, StreamObserver<CommitResponse> out) {
                        commits.add(request.getToken());
                        out.onNext(CommitResponse.getDefaultInstance());
                        out.onCompleted();
                    }
                })
                .build()
                .start();
    }

    private void beat(ServerCallStreamObserver<WatchResponse> out) {
        if (!out.isCancelled()) {
            out.onNext(answers.getLast().toBuilder().clearChanges().build());
            CompletableFuture.delayedExecutor(100, TimeUnit.MILLISECONDS).execute(() -> beat(out));
        }
    }

    @AfterEach
    void stop() {
        node.shutdownNow();
    }

    private static WatchResponse.Builder written(String token, String... keys) {
        WatchResponse.Builder answer = WatchResponse.newBuilder().setToken(token);
        for (String key : keys) {
            answer.addChanges(Change.newBuilder().setKind(Kind.WRITTEN).setKey(key));
        }
        return answer;
    }

    private Run watch(String timeout, String... more) {
        return Run.of(Stream.concat(
                        Stream.of("watch", "--once", "-t", timeout, "-e", "127.0.0.1:" + node.getPort()),
                        Stream.of(more))
                .toArray(String[]::new));
    }

    @Test
    void aCommandGetsEachChangeAsTextAndItsSuccessIsCommitted(@TempDir Path folder) {
        Path seen = folder.resolve("seen");
        answers.add(written("first", "a", "$(exit 3); b").build());
        answers.add(written("second", "c").setCaughtUp(true).build());

        Run run = watch("1m", "--group=g", "-o", "raw", "--exec", "head -n 1 >> '" + seen + "'");

        assertThat(run.exitCode()).as(run.err()).isZero();
        assertThat(seen).hasContent("a\n$(exit 3); b\nc\n");
        assertThat(commits).containsExactly("first", "second");
    }

    @Test
    void nothingIsCommittedFromTheChangeOnAtWhichTheCommandFails(@TempDir Path folder) {
        Path position = folder.resolve("position");
        answers.add(written("first", "a").build());
        answers.add(written("second", "b", "bad", "c").setCaughtUp(true).build());
        String command = "read key; [ $key != bad ] || exit 42";

        assertThat(watch("1m", "--group=g", "-o", "raw", "--exec", command).exitCode())
                .isEqualTo(42);
        assertThat(commits).containsExactly("first");
        assertThat(watch("1m", "--position=" + position, "-o", "raw", "--exec", command)
                        .exitCode())
                .isEqualTo(42);
        assertThat(position).hasContent("first");
        assertThat(watch("1m", "--exec", " ").exitCode()).isEqualTo(2);
    }

    @Test
    void aPositionMayComeFromAnEditorAndOneThatIsRefusedIsNamed(@TempDir Path folder) throws IOException {
        answers.add(written("second", "b").setCaughtUp(true).build());
        Path position = Files.writeString(folder.resolve("position"), "\uFEFFfirst\r\n");
        assertThat(watch("1m", "--position=" + position).exitCode()).isZero();

        Run empty = watch("1m", "--position=" + Files.writeString(position, ""));
        assertThat(empty.exitCode()).isEqualTo(6);
        assertThat(empty.err()).contains(position + " holds no position");
    }

    private JsonObject cloudEventOf(String cluster, String... options) {
        WatchResponse.Builder answer = written("t", "k").setClusterId(cluster).setCaughtUp(true);
        answer.getChangesBuilder(0)
                .setPartition(7)
                .setId("7/1.1:2")
                .getTimeBuilder()
                .setSeconds(1);
        answers.clear();
        answers.add(answer.build());
        return JsonParser.parseString(watch("1m", options).out()).getAsJsonObject();
    }

    @Test
    void equalEventsOfTwoClustersAreDifferentCloudEvents() {
        JsonObject one = cloudEventOf("aa", "--cloudevents");
        assertThat(one.get("id").getAsString()).isEqualTo("aa/7/1.1:2");
        assertThat(one.get("source").getAsString()).isEqualTo("/dotkv/partitions/7");
        assertThat(one.get("dotkvcluster").getAsString()).isEqualTo("aa");
        JsonObject other = cloudEventOf("bb", "--cloudevents", "--source=//shop.example/staging");
        assertThat(other.get("id")).isNotEqualTo(one.get("id"));
        assertThat(other.get("source").getAsString()).isEqualTo("//shop.example/staging/partitions/7");
        assertThat(cloudEventOf("", "--cloudevents").get("id").getAsString()).isEqualTo("7/1.1:2");
        assertThat(watch("1m", "--cloudevents", "--source=no uri").exitCode()).isEqualTo(2);
    }

    @Test
    void aKeyThatNoAttributeMayHoldIsOnlyInTheDataOfItsCloudEvent() {
        String[] keys = {"größe 1", "a\nb", "a\u0085", "a\uFDD0", "a\uFFFF"};
        answers.add(written("t", keys).setCaughtUp(true).build());
        List<JsonObject> events = watch("1m", "--cloudevents")
                .out()
                .lines()
                .map(line -> JsonParser.parseString(line).getAsJsonObject())
                .toList();
        assertThat(events).map(event -> event.has("subject")).containsExactly(true, false, false, false, false);
        assertThat(events)
                .map(event -> event.getAsJsonObject("data").get("key").getAsString())
                .containsExactly(keys);
    }

    @Test
    void aWatchThatStaysStalledEndsAsUnavailable() {
        answers.add(written("first", "a")
                .setPartitionsBehind(1)
                .setPartitionsStalled(1)
                .build());

        Run run = watch("5s", "-o", "raw");

        assertThat(run.exitCode()).isEqualTo(4);
        assertThat(run.out()).isEqualTo("a\n");
        assertThat(run.err()).contains("has not caught up", "1 partition");
    }
}
