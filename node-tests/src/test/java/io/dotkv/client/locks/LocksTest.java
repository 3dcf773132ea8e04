package io.dotkv.client.locks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dotkv.client.DotKv;
import io.dotkv.client.call.Credentials;
import io.dotkv.client.call.DotKvException;
import io.dotkv.client.call.RefusedException;
import io.dotkv.client.call.Retry;
import io.dotkv.client.internal.Caller;
import io.dotkv.client.internal.ClientSettings;
import io.dotkv.kernel.testkit.Until;
import io.dotkv.launcher.node.SharedNode;
import io.dotkv.proto.strict.v1.KeepAliveRequest;
import io.dotkv.proto.strict.v1.ListLocksRequest;
import io.dotkv.proto.strict.v1.ListLocksResponse;
import io.dotkv.proto.strict.v1.ListedHolder;
import io.dotkv.proto.strict.v1.ListedLock;
import io.dotkv.proto.strict.v1.LockRequest;
import io.dotkv.proto.strict.v1.LockServiceGrpc;
import io.grpc.CallOptions;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiPredicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@Tag("integration")
@ExtendWith(SharedNode.class)
class LocksTest {
    private static final LockOptions LONG = LockOptions.DEFAULT.withTtl(Duration.ofHours(1));
    private static final LockOptions SHORT = LockOptions.DEFAULT.withTtl(Duration.ofSeconds(1));

    private final String name = "lock-" + UUID.randomUUID();
    private final BlockingQueue<Object> requests = new LinkedBlockingQueue<>();

    /** Whether the relay passes a request on. It may answer in its place, or keep silent. */
    private volatile BiPredicate<Object, StreamObserver<?>> passes = (request, out) -> true;

    private Server relay;
    private DotKv db;
    private DotKv others;

    @BeforeEach
    void connect() throws IOException {
        ServerServiceDefinition.Builder service =
                ServerServiceDefinition.builder(LockServiceGrpc.getServiceDescriptor());
        LockServiceGrpc.getServiceDescriptor().getMethods().forEach(method -> relay(method, service));
        relay = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0))
                .addService(service.build())
                .build()
                .start();
        db = client("127.0.0.1:" + relay.getPort());
        others = client(SharedNode.endpoint().toString());
    }

    private static DotKv client(String endpoint) {
        return DotKv.builder()
                .endpoints(endpoint)
                .discovery(false)
                .timeout(Duration.ofMinutes(1))
                .build();
    }

    private <Q, R> void relay(MethodDescriptor<Q, R> method, ServerServiceDefinition.Builder service) {
        service.addMethod(method, ServerCalls.asyncUnaryCall((request, out) -> {
            requests.add(request);
            if (passes.test(request, out)) {
                ClientCalls.asyncUnaryCall(SharedNode.channel().newCall(method, CallOptions.DEFAULT), request, out);
            }
        }));
    }

    @AfterEach
    void close() {
        passes = (request, out) -> true;
        db.close();
        others.close();
        relay.shutdownNow();
    }

    /** The lease of the next call that waits at the node. */
    private String awaitWaiter() throws InterruptedException {
        while (true) {
            if (requests.take() instanceof LockRequest request && request.hasWait()) {
                return request.getLease();
            }
        }
    }

    private boolean hasEnded(String lease) {
        try {
            others.locks().leases().keepAlive(lease);
            return false;
        } catch (RefusedException refusal) {
            return refusal.reason().equals("LEASE_NOT_FOUND");
        }
    }

    @Test
    void aLockExcludesOthersAndPassesToAWaiterWithAHigherToken() throws Exception {
        HeldLock first = others.locks().lock(name, LONG.withValue("host-a"));
        assertThat(db.locks().holders(name)).containsExactly(new LockHolder(first.lease(), "host-a", first.token()));
        assertThat(db.locks().tryLock(name)).isEmpty();
        assertThat(others.locks().tryLock(name, Duration.ofMillis(60))).isEmpty();
        CompletableFuture<HeldLock> waiter = db.locks().async().lock(name, LONG).toCompletableFuture();
        awaitWaiter();

        first.close();

        try (HeldLock second = waiter.get()) {
            assertThat(second.token()).isGreaterThan(first.token());
            assertThat(second.isHeld()).isTrue();
        }
        assertThat(first.isHeld()).isFalse();
        assertThat(first.lost()).isNotDone();
        assertThat(hasEnded(first.lease())).isTrue();
        assertThat(db.locks().holders(name)).isEmpty();
    }

    @Test
    void anElectionHasAsManyLeadersAsItAllows() {
        assertThat(Stream.generate(() -> db.locks().tryLock(name, Duration.ZERO, LONG.withHolders(2)))
                        .limit(3)
                        .map(Optional::isPresent))
                .containsExactly(true, true, false);
    }

    @Test
    void aLeaseIsRenewedAlsoAfterARefusal() throws Exception {
        AtomicInteger renewals = new AtomicInteger();
        passes = (request, out) -> {
            boolean refuses = request instanceof KeepAliveRequest && renewals.incrementAndGet() == 1;
            if (refuses) {
                out.onError(Status.UNAUTHENTICATED.asException());
            }
            return !refuses;
        };

        try (HeldLock _ = db.locks().lock(name, LockOptions.DEFAULT.withTtl(Duration.ofSeconds(3)))) {
            Until.isTrue(Duration.ofMinutes(1), "it is renewed again", () -> renewals.get() > 1);
        }
    }

    @Test
    void aHolderIsToldOfTheLossWhenNoNodeAnswers() throws Exception {
        HeldLock lock = db.locks().lock(name, SHORT);

        passes = (request, out) -> false;

        lock.lost().toCompletableFuture().get();
        assertThat(lock.isHeld()).isFalse();
    }

    @Test
    void aLockCountsAsLostWhileItsLeaseStillHasTheMargin() throws Exception {
        Caller caller = Caller.connect(
                new ClientSettings(List.of(SharedNode.endpoint()), Credentials.NONE, false, false, 8, 1 << 20),
                Duration.ofMinutes(1),
                Retry.FAIL_OVER);
        try {
            KeptLease lease = KeptLease.grant(caller, Duration.ofHours(1))
                    .toCompletableFuture()
                    .get();

            HeldLock lock =
                    new HeldLock(caller, lease, name, 1, lease.remaining().minusMillis(50)).start();

            lock.lost().toCompletableFuture().get();
            assertThat(lock.remaining()).isPositive();
            assertThat(hasEnded(lock.lease())).isFalse();
        } finally {
            caller.close();
        }
    }

    @Test
    void closingTheClientEndsItsLocksAndWaits() throws Exception {
        HeldLock lock = db.locks().lock(name + "-mine", LONG);
        others.locks().lock(name, LONG);
        CompletableFuture<HeldLock> waiter = db.locks().async().lock(name, LONG).toCompletableFuture();
        String waiting = awaitWaiter();

        db.close();

        assertThat(lock.isHeld()).isFalse();
        lock.lost().toCompletableFuture().get();
        assertThatThrownBy(waiter::get).cause().hasMessage("the client is closed.");
        assertThat(List.of(lock.lease(), waiting)).allMatch(this::hasEnded);
        lock.close();
    }

    @Test
    void anInterruptedWaitEndsItsLease() throws Exception {
        others.locks().lock(name, LONG);
        CompletableFuture<String> reason = new CompletableFuture<>();
        Thread waiter = Thread.ofPlatform().start(() -> {
            try {
                reason.complete(db.locks().lock(name, LONG).name());
            } catch (DotKvException failure) {
                reason.complete(failure.reason());
            }
        });
        String lease = awaitWaiter();

        waiter.interrupt();

        assertThat(reason.get()).isEqualTo("INTERRUPTED");
        Until.isTrue(Duration.ofMinutes(1), "the lease has ended", () -> hasEnded(lease));
    }

    @Test
    void aWaitThatIsCancelledAfterTheNodeHasGivenTheLockLeavesItFree() {
        CompletableFuture<Long> given = new CompletableFuture<>();
        passes = (request, out) -> {
            if (request instanceof LockRequest claim) {
                given.complete(others.locks()
                        .leases()
                        .lock(claim.getLease(), name)
                        .token()
                        .orElseThrow());
            }
            return !(request instanceof LockRequest);
        };
        CompletableFuture<HeldLock> waiter = db.locks().async().lock(name, LONG).toCompletableFuture();
        long token = given.join();

        waiter.cancel(false);

        assertThat(others.locks().lock(name, LONG).token()).isGreaterThan(token);
    }

    @Test
    void aWaiterReplacesALeaseThatHasEnded() throws Exception {
        HeldLock first = others.locks().lock(name, LONG);
        CompletableFuture<HeldLock> waiter = db.locks().async().lock(name, LONG).toCompletableFuture();
        String lease = awaitWaiter();

        others.locks().leases().revoke(lease);
        first.close();

        assertThat(waiter.get().lease()).isNotEqualTo(lease);
    }

    @Test
    void optionsThatCannotWorkAreRefusedBeforeAnyCall() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> db.locks().lock(name, SHORT.withMargin(Duration.ofMillis(500))));
        assertThatIllegalArgumentException().isThrownBy(() -> SHORT.withTtl(Duration.ZERO));
        assertThatIllegalArgumentException().isThrownBy(() -> SHORT.withHolders(0));
        assertThat(requests).isEmpty();
    }

    private static ListLocksResponse list(ListLocksRequest.Builder request) {
        return LockServiceGrpc.newBlockingStub(SharedNode.channel()).listLocks(request.build());
    }

    @Test
    void theListHasHeldLocksWithTheirWaitersAndNoLease() {
        HeldLock held = db.locks().lock(name + "/a", LONG.withValue("host-a"));
        db.locks().lock(name + "/b", LONG).close();
        others.locks().leases().revoke(others.locks().lock(name + "/c", LONG).lease());
        var _ = db.locks().lock(name + "/d", LONG);
        var _ = others.locks().async().lock(name + "/a", LONG);
        ListLocksRequest.Builder request = ListLocksRequest.newBuilder().setPrefix(name);
        Until.isTrue("one waits", () -> list(request).getLocks(0).getWaiters() == 1);

        ListLocksResponse all = list(request);
        assertThat(all.getLocksList()).extracting(ListedLock::getName).containsExactly(name + "/a", name + "/d");
        assertThat(all.getLocks(0).getHoldersList())
                .containsExactly(ListedHolder.newBuilder()
                        .setValue("host-a")
                        .setToken(held.token())
                        .build());
        assertThat(all.toString()).doesNotContain(held.lease());

        ListLocksResponse first = list(request.setPageSize(1));
        assertThat(first.getLocksList()).containsExactly(all.getLocks(0));
        assertThat(list(request.setPageSize(3).setPageToken(first.getNextPageToken()))
                        .getLocksList())
                .containsExactly(all.getLocks(1));
        assertThatThrownBy(() -> list(request.setPrefix("other"))).hasMessageContaining("belongs to another prefix");
        assertThatThrownBy(() -> list(request.setPageSize(257).setPrefix("x".repeat(4_001))))
                .hasMessageContainingAll("INVALID_ARGUMENT", "may be up to 256", "limit of 4000");
    }
}
