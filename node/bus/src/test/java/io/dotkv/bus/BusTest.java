package io.dotkv.bus;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.cluster.api.Addresses;
import io.dotkv.cluster.api.Health;
import io.dotkv.cluster.api.Member;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.HeapPool;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.simulated.SimulatedTime;
import io.dotkv.proto.bus.v1.Space;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.HandlerRegistry;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerMethodDefinition;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The bus of node a listens at that of node b, on one thread and on virtual time. */
final class BusTest {

    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);
    private static final Topic NEWS = new Topic(Space.CHANNEL, Bytes.utf8("news"));
    private static final Bytes LARGE = Bytes.wrap(new byte[300_000]);

    private final SimulatedTime time = new SimulatedTime(1);
    private final String address = InProcessServerBuilder.generateName();
    private final Server server;
    private final ManagedChannel wire;
    private final List<Bytes> heard = new ArrayList<>();
    private final List<Runnable> unread = new ArrayList<>();
    private final Bus a = bus("a");
    private Bus b = bus("b");
    private boolean isReading = true;
    private boolean hasService = true;
    private int streams;
    private int requests;

    BusTest() throws IOException {
        server = InProcessServerBuilder.forName(address)
                .fallbackHandlerRegistry(new HandlerRegistry() {
                    @Override
                    public @Nullable ServerMethodDefinition<?, ?> lookupMethod(
                            String name, @Nullable String authority) {
                        Bus called = "a".equals(authority) ? a : b;
                        return hasService ? called.service().bindService().getMethod(name) : null;
                    }
                })
                .directExecutor()
                .build()
                .start();
        wire = InProcessChannelBuilder.forName(address).directExecutor().build();
        a.follow(List.of(member("b", 1, Health.ALIVE)));
    }

    @AfterEach
    void stop() {
        wire.shutdownNow();
        server.shutdownNow();
    }

    private Bus bus(String name) {
        return new Bus(
                new BusPorts(new NodeId(name), time, time, (node, _) -> new Pausable(node.name())),
                HeapPool.unbounded(),
                4 << 20,
                "");
    }

    private static Member member(String name, long incarnation, Health health) {
        Addresses addresses = new Addresses(Optional.empty(), Optional.empty(), Optional.empty(), Optional.of(name));
        return new Member(new NodeId(name), incarnation, health, addresses, name, 0, "", "", 0);
    }

    /** Counts its streams, and asks for no messages while the test says so. */
    private final class Pausable extends Channel {
        private final String node;

        Pausable(String node) {
            this.node = node;
        }

        @Override
        public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
            streams++;
            return new SimpleForwardingClientCall<>(wire.newCall(method, options.withAuthority(node))) {
                @Override
                public void sendMessage(Q message) {
                    requests++;
                    super.sendMessage(message);
                }

                @Override
                public void request(int count) {
                    if (isReading) {
                        super.request(count);
                    } else {
                        unread.add(() -> super.request(count));
                    }
                }
            };
        }

        @Override
        public String authority() {
            return address;
        }
    }

    private void resume() {
        isReading = true;
        unread.forEach(Runnable::run);
    }

    private CompletableFuture<Void> subscribe(Topic topic) {
        assertThat(a.subscribe(topic, (_, payload) -> heard.add(payload))).isNotNull();
        CompletableFuture<Void> settled = a.settled().toCompletableFuture();
        time.runFor(1);
        return settled;
    }

    private Bus.Published publish(Bytes payload) {
        return Objects.requireNonNull(b.publish(NEWS, payload));
    }

    private void restartB() {
        b.follow(List.of(member("a", 1, Health.DEAD)));
        b = bus("b");
        time.runFor(SECOND);
    }

    private void separate(boolean invalidate) {
        a.follow(List.of(member("b", 1, Health.ALIVE)), new FarMembers(Set.of("b"), invalidate));
        b.follow(List.of(), new FarMembers(Set.of("a"), invalidate));
        time.runFor(SECOND);
    }

    @Test
    void aNodeTellsOfItsNextWaiterOnlyWhenAnotherNodeWaitsToo() {
        Topic key = new Topic(Space.ORDINARY_KEY, Bytes.utf8("jobs"));
        Bus.Listening atA = Objects.requireNonNull(a.subscribe(key, (_, _) -> {}));
        atA.waitsSince(time.monotonicNanos());
        time.runFor(SECOND);
        long between = time.monotonicNanos();
        time.runFor(SECOND);
        int before = requests;

        atA.waitsSince(time.monotonicNanos());
        time.runFor(SECOND);
        assertThat(requests).isEqualTo(before);

        b.follow(List.of(member("a", 1, Health.ALIVE)));
        Bus.Listening atB = Objects.requireNonNull(b.subscribe(key, (_, _) -> {}));
        time.runFor(SECOND);
        assertThat(atB.nodesBefore(between)).isZero();
        assertThat(atB.nodesBefore(time.monotonicNanos())).isOne();
    }

    @Test
    void aSilentFarNodeDelaysNoSubscriptionAndNoCursor() {
        separate(false);
        isReading = false;
        var found = a.bookmarks().find(new PeerBookmarks.Cursor(0, Bytes.EMPTY, 1));
        assertThat(subscribe(NEWS)).isCompleted();
        assertThat(found).isCompletedWithValue(Optional.empty());
    }

    @Test
    void aSlowFarNodeLosesMessagesAndHoldsNobodyUp() {
        var _ = subscribe(NEWS);
        separate(false);
        isReading = false;
        List<Bus.Published> taken =
                Stream.generate(() -> publish(LARGE)).limit(20).toList();
        assertThat(taken).allMatch(each -> each.room().isDone());
        assertThat(taken.getLast().receivers()).isZero();
        resume();
        assertThat(heard)
                .hasSize(taken.stream().mapToInt(Bus.Published::receivers).sum())
                .isNotEmpty();
        assertThat(publish(LARGE).receivers()).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void trackingDependsOnAFarNodeOnlyIfClientsReadFromIt(boolean invalidate) {
        separate(invalidate);
        AtomicBoolean isLost = new AtomicBoolean();
        assertThat(trackUntil(() -> isLost.set(true))).isCompletedWithValue(true);
        assertThat(b.isWanted(Topic.INVALIDATIONS)).isEqualTo(invalidate);
        isReading = false;
        time.runFor(6 * SECOND);
        CompletionStage<Boolean> isServed = a.acknowledged();
        time.runFor(1);
        assertThat(isServed).isCompletedWithValue(!invalidate);
        assertThat(isLost.get()).isEqualTo(invalidate);
    }

    @Test
    void theRedisPortOfAFarNodeIsNotNamed() {
        var _ = subscribe(Topic.redisAddress("a:6379"));
        var _ = subscribe(Topic.masterName("shop"));
        assertThat(b.redisAddresses()).containsExactly(Map.entry("a", Optional.of(Bytes.utf8("a:6379"))));
        assertThat(b.masterNames()).containsExactly(Bytes.utf8("shop"));
        separate(false);
        assertThat(b.names(Space.REDIS_ADDRESS)).hasSize(1);
        assertThat(b.redisAddresses()).isEmpty();
        assertThat(b.masterNames()).isEmpty();
    }

    @Test
    void thereIsNoStreamUntilSomebodyListens() {
        time.runFor(60 * SECOND);
        assertThat(publish(Bytes.EMPTY).receivers()).isZero();
        assertThat(streams).isZero();
    }

    @Test
    void aNodeThatStartsAgainLearnsTheInterestsAndTheEventClasses() {
        assertThat(subscribe(NEWS)).isCompleted();
        var _ = a.setEventLetters("gK");
        restartB();
        assertThat(publish(LARGE).receivers()).isEqualTo(1);
        assertThat(heard).containsExactly(LARGE);
        assertThat(b.eventLetters()).isEqualTo("gK");
    }

    @Test
    void aNodeWithoutTheServiceDelaysNobodyAndIsAskedAgainWhenItHasRestarted() {
        hasService = false;
        assertThat(subscribe(NEWS)).isCompleted();
        time.runFor(60 * SECOND);

        hasService = true;
        a.follow(List.of(member("b", 2, Health.ALIVE)));
        time.runFor(1);
        assertThat(b.count(NEWS)).isEqualTo(1);
    }

    @Test
    void aSilentNodeDelaysSubscriptionsOnce() {
        isReading = false;
        CompletableFuture<Void> first = subscribe(NEWS);
        assertThat(first).isNotDone();
        time.runFor(BusLink.PATIENCE_NANOS);
        assertThat(first).isCompleted();
        Topic later = new Topic(Space.PATTERN, Bytes.utf8("n*"));
        assertThat(subscribe(later)).isCompleted();

        resume();
        time.runFor(1);
        assertThat(publish(Bytes.EMPTY).receivers()).isEqualTo(2);
    }

    @Test
    void aSlowNodeHoldsPublishersUpAndLosesNothing() {
        var _ = subscribe(NEWS);
        isReading = false;
        List<Bus.Published> taken =
                Stream.generate(() -> publish(LARGE)).limit(5).toList();
        assertThat(taken.getLast().room()).isNotDone();
        assertThat(b.publish(NEWS, LARGE)).as("beyond the memory").isNull();

        resume();
        assertThat(taken).allMatch(each -> each.room().isDone());
        assertThat(heard).hasSize(5);
    }

    @Test
    void aNodeThatDoesNotReadLosesItsStreamAndComesBack() {
        var _ = subscribe(NEWS);
        isReading = false;
        var _ = publish(LARGE);
        Bus.Published stuck = publish(LARGE);
        time.runFor(BusLink.PATIENCE_NANOS + 1);
        assertThat(stuck.room()).isCompleted();
        assertThat(b.count(NEWS)).isZero();

        resume();
        time.runFor(SECOND);
        assertThat(publish(Bytes.EMPTY).receivers()).isEqualTo(1);
        assertThat(heard).containsExactly(LARGE, Bytes.EMPTY);
    }

    @Test
    void subscriptionsAreBoundedAndTheirMemoryIsGivenBack() {
        List<Bus.Listening> all = new ArrayList<>();
        for (Bus.Listening next = wide(0); next != null; next = wide(all.size())) {
            all.add(next);
        }
        time.runFor(1);
        assertThat(b.names(Space.CHANNEL)).hasSameSizeAs(all).hasSizeBetween(50, 128);

        all.forEach(Bus.Listening::close);
        time.runFor(1);
        assertThat(b.names(Space.CHANNEL)).isEmpty();
        assertThat(wide(0)).isNotNull();
    }

    private Bus.@Nullable Listening wide(int number) {
        return a.subscribe(new Topic(Space.CHANNEL, Bytes.utf8(number + "x".repeat(8_000))), (_, _) -> {});
    }

    private CompletableFuture<Boolean> trackUntil(Runnable onLoss) {
        time.runFor(1);
        assertThat(a.subscribe(Topic.INVALIDATIONS, new BusListener() {
                    @Override
                    public void received(Bytes name, Bytes payload) {
                        heard.add(payload);
                    }

                    @Override
                    public void lost() {
                        onLoss.run();
                    }
                }))
                .isNotNull();
        CompletableFuture<Boolean> acknowledged = a.acknowledged().toCompletableFuture();
        time.runFor(1);
        return acknowledged;
    }

    @ParameterizedTest
    @ValueSource(strings = {"silence", "restart", "new member"})
    void aListenerForInvalidationsHearsOfEachPossibleLoss(String fault) {
        AtomicBoolean isLost = new AtomicBoolean();
        assertThat(trackUntil(() -> isLost.set(true))).isCompletedWithValue(true);
        time.runFor(10 * SECOND);
        assertThat(isLost).isFalse();

        switch (fault) {
            case "silence" -> isReading = false;
            case "restart" -> restartB();
            default -> a.follow(List.of(member("b", 1, Health.ALIVE), member("c", 1, Health.ALIVE)));
        }
        time.runFor(6 * SECOND);

        assertThat(isLost).isTrue();
    }

    @Test
    void aNodeThatDoesNotAnswerHasNotAcknowledged() {
        hasService = false;
        assertThat(trackUntil(() -> {})).isCompletedWithValue(false);
    }

    @Test
    void aStreamThatIsNotReadHasAGapAndLeavesRoomForPublishers() {
        assertThat(b.isWanted(Topic.MONITOR)).isFalse();
        var _ = subscribe(Topic.MONITOR);
        assertThat(b.isWanted(Topic.MONITOR)).isTrue();
        isReading = false;
        Stream.generate(() -> LARGE).limit(10).forEach(line -> b.stream(Topic.MONITOR, line));
        assertThat(b.isOverloaded()).isFalse();

        resume();
        b.stream(Topic.MONITOR, LARGE);
        assertThat(heard).containsExactly(LARGE, LARGE, LARGE, Bytes.EMPTY, LARGE);

        b.follow(List.of(member("a", 1, Health.DEAD)));
        assertThat(b.isWanted(Topic.MONITOR)).isFalse();
    }
}
