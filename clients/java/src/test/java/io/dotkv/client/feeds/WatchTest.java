package io.dotkv.client.feeds;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dotkv.client.DotKv;
import io.dotkv.client.call.Endpoint;
import io.dotkv.client.call.NotAppliedException;
import io.dotkv.client.call.RefusedException;
import io.dotkv.proto.feed.v1.Change;
import io.dotkv.proto.feed.v1.CommitRequest;
import io.dotkv.proto.feed.v1.CommitResponse;
import io.dotkv.proto.feed.v1.FeedServiceGrpc;
import io.dotkv.proto.feed.v1.Kind;
import io.dotkv.proto.feed.v1.WatchRequest;
import io.dotkv.proto.feed.v1.WatchResponse;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A watch at nodes whose answers the test gives. */
@Tag("integration")
class WatchTest {
    private final BlockingQueue<Opened> opened = new LinkedBlockingQueue<>();
    private final List<Server> nodes = List.of(node("a"), node("b"));

    @AutoClose
    private final DotKv db = DotKv.builder()
            .endpoints(nodes.stream()
                    .map(node -> new Endpoint("127.0.0.1", node.getPort()))
                    .toList())
            .discovery(false)
            .timeout(Duration.ofMinutes(1))
            .build();

    private record Opened(
            String node,
            WatchRequest request,
            ServerCallStreamObserver<WatchResponse> out,
            CompletableFuture<Boolean> cancelled) {
        void send(String token, String key) {
            out.onNext(WatchResponse.newBuilder()
                    .setToken(token)
                    .addChanges(Change.newBuilder().setKind(Kind.WRITTEN).setKey(key))
                    .build());
        }
    }

    private Server node(String name) {
        try {
            return NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0))
                    .addService(new FeedServiceGrpc.FeedServiceImplBase() {
                        @Override
                        public void watch(WatchRequest request, StreamObserver<WatchResponse> out) {
                            Opened call = new Opened(
                                    name,
                                    request,
                                    (ServerCallStreamObserver<WatchResponse>) out,
                                    new CompletableFuture<>());
                            call.out.setOnCancelHandler(() -> call.cancelled.complete(true));
                            opened.add(call);
                        }

                        @Override
                        public void commit(CommitRequest request, StreamObserver<CommitResponse> out) {
                            out.onNext(CommitResponse.getDefaultInstance());
                            out.onCompleted();
                        }
                    })
                    .build()
                    .start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @AfterEach
    void stop() {
        nodes.forEach(Server::shutdownNow);
    }

    /** Hands the keys to a listener, and completes when the watch has ended. */
    private CompletableFuture<Void> listen(WatchOptions options, Consumer<String> listener) {
        return db.feeds()
                .async()
                .watch(options)
                .thenCompose(watch -> watch.forEach(batch -> batch.changes()
                        .forEach(change -> listener.accept(change.key().orElseThrow()))))
                .toCompletableFuture();
    }

    @Test
    void aWatchContinuesAtTheNextNodeWithItsLastTokenUntilItIsRefused() throws Exception {
        List<String> told = new CopyOnWriteArrayList<>();
        CompletableFuture<Void> done =
                listen(WatchOptions.all().fromBeginning().onBreak(failure -> told.add("break")), told::add);
        Opened first = opened.take();
        first.send("one", "k1");
        first.send("", "k2");
        first.out.onError(Status.UNAVAILABLE.asException());

        Opened second = opened.take();
        second.send("two", "k3");
        second.out.onError(Status.PERMISSION_DENIED.asException());

        assertThatThrownBy(done::get).hasCauseInstanceOf(RefusedException.class);
        assertThat(second.node).isEqualTo("b");
        assertThat(second.request)
                .isEqualTo(first.request.toBuilder().setToken("one").build());
        assertThat(told).containsExactly("k1", "k2", "break", "k3");
    }

    @Test
    void aWatchWithAnEndGivesUpWhenTheNodesStayAway() throws Exception {
        Feeds<String, String> feeds = db.withTimeout(Duration.ofSeconds(2)).feeds();
        CompletableFuture<Void> done = feeds.async()
                .history("k")
                .thenCompose(watch -> watch.forEach(_ -> stop()))
                .toCompletableFuture();
        opened.take().send("one", "k");
        assertThatThrownBy(done::get).hasCauseInstanceOf(NotAppliedException.class);
    }

    @Test
    void aMemberJoinsItsGroupAgain() throws Exception {
        var _ = listen(WatchOptions.all().inGroup("g"), key -> {});
        Opened first = opened.take();
        first.send("one", "k");
        first.out.onCompleted();

        assertThat(opened.take().request).isEqualTo(first.request);
    }

    @Test
    void aSlowListenerHoldsTheNodeBackAndNotOtherCalls() throws Exception {
        CompletableFuture<Boolean> goOn = new CompletableFuture<>();
        AtomicInteger taken = new AtomicInteger();
        CompletableFuture<Void> done = listen(WatchOptions.all().untilCaughtUp(), key -> {
            goOn.join();
            taken.incrementAndGet();
        });
        Opened node = opened.take();

        // A call on the same connection returns after all that was sent before it and could arrive.
        int sent = 0;
        for (int refusals = 0; refusals < 5; db.feeds().commit("g", "t")) {
            refusals = node.out.isReady() ? 0 : refusals + 1;
            if (refusals == 0) {
                node.send("t", "k".repeat(512 << 10));
                assertThat(++sent).isLessThan(64);
            }
        }
        goOn.complete(true);
        node.out.onNext(WatchResponse.newBuilder().setCaughtUp(true).build());

        done.get();
        assertThat(taken).hasValue(sent);
    }

    @Test
    void aListenerThatThrowsEndsTheWatch() throws Exception {
        CompletableFuture<Void> done = listen(WatchOptions.all(), Integer::parseInt);
        Opened node = opened.take();

        node.send("one", "no number");

        assertThatThrownBy(done::get).hasCauseInstanceOf(NumberFormatException.class);
        assertThat(node.cancelled.get()).isTrue();
    }

    @Test
    void closingAWatchEndsItQuietlyAndClosingTheClientWithAFailure() throws Exception {
        CompletableFuture<AsyncWatch<String, String>> opening =
                db.feeds().async().watch(WatchOptions.all()).toCompletableFuture();
        Opened node = opened.take();
        node.send("one", "k");
        AsyncWatch<String, String> watch = opening.get();
        assertThat(watch.next().toCompletableFuture().get()).isPresent();
        var waiting = watch.next().toCompletableFuture();
        assertThatIllegalStateException().isThrownBy(watch::next);

        watch.close();
        assertThat(waiting.get()).isEmpty();
        assertThat(node.cancelled.get()).isTrue();

        CompletableFuture<Void> other = listen(WatchOptions.all(), key -> {});
        opened.take().send("one", "k");
        db.close();
        assertThatThrownBy(other::get).cause().hasMessage("the client is closed.");
    }
}
