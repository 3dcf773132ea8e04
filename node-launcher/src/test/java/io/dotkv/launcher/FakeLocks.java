package io.dotkv.launcher;

import com.google.protobuf.Any;
import com.google.rpc.Code;
import com.google.rpc.ErrorInfo;
import io.dotkv.proto.strict.v1.GrantRequest;
import io.dotkv.proto.strict.v1.GrantResponse;
import io.dotkv.proto.strict.v1.KeepAliveRequest;
import io.dotkv.proto.strict.v1.KeepAliveResponse;
import io.dotkv.proto.strict.v1.LockRequest;
import io.dotkv.proto.strict.v1.LockResponse;
import io.dotkv.proto.strict.v1.LockServiceGrpc;
import io.dotkv.proto.strict.v1.RevokeRequest;
import io.dotkv.proto.strict.v1.RevokeResponse;
import io.dotkv.proto.strict.v1.UnlockRequest;
import io.dotkv.proto.strict.v1.UnlockResponse;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.StatusProto;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/** A node on a loopback port with one lock. Its leases end only when they are revoked. */
final class FakeLocks extends LockServiceGrpc.LockServiceImplBase implements AutoCloseable {
    final Set<String> leases = ConcurrentHashMap.newKeySet();
    final AtomicInteger granted = new AtomicInteger();
    final AtomicInteger lockCalls = new AtomicInteger();
    volatile boolean isHeldByOthers;
    volatile boolean isUnavailable;
    volatile Runnable atUnlock = () -> {};

    private final Server server;

    FakeLocks() throws IOException {
        server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0))
                .addService(this)
                .build()
                .start();
    }

    String endpoint() {
        return "127.0.0.1:" + server.getPort();
    }

    @Override
    public void grant(GrantRequest request, StreamObserver<GrantResponse> answers) {
        answer("", answers, () -> {
            String lease = "lease" + granted.incrementAndGet();
            leases.add(lease);
            return GrantResponse.newBuilder().setLease(lease).build();
        });
    }

    @Override
    public void keepAlive(KeepAliveRequest request, StreamObserver<KeepAliveResponse> answers) {
        answer(request.getLease(), answers, KeepAliveResponse::getDefaultInstance);
    }

    @Override
    public void revoke(RevokeRequest request, StreamObserver<RevokeResponse> answers) {
        leases.remove(request.getLease());
        answer("", answers, RevokeResponse::getDefaultInstance);
    }

    @Override
    public void lock(LockRequest request, StreamObserver<LockResponse> answers) {
        lockCalls.incrementAndGet();
        answer(
                request.getLease(),
                answers,
                LockResponse.newBuilder().setAcquired(!isHeldByOthers).setToken(7)::build);
    }

    @Override
    public void unlock(UnlockRequest request, StreamObserver<UnlockResponse> answers) {
        atUnlock.run();
        answer("", answers, UnlockResponse::getDefaultInstance);
    }

    private <R> void answer(String lease, StreamObserver<R> answers, Supplier<R> response) {
        if (isUnavailable) {
            answers.onError(Status.UNAVAILABLE.asException());
        } else if (!lease.isEmpty() && !leases.contains(lease)) {
            answers.onError(StatusProto.toStatusException(com.google.rpc.Status.newBuilder()
                    .setCode(Code.FAILED_PRECONDITION_VALUE)
                    .addDetails(Any.pack(
                            ErrorInfo.newBuilder().setReason("LEASE_NOT_FOUND").build()))
                    .build()));
        } else {
            answers.onNext(response.get());
            answers.onCompleted();
        }
    }

    @Override
    public void close() {
        server.shutdownNow();
    }
}
