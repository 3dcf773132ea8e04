package io.dotkv.client.locks;

import com.google.common.collect.Comparators;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.dotkv.client.internal.Call;
import io.dotkv.client.internal.Caller;
import io.dotkv.client.internal.Stages;
import io.dotkv.client.internal.StrictRows;
import io.dotkv.client.internal.Times;
import io.dotkv.proto.strict.v1.GrantRequest;
import io.dotkv.proto.strict.v1.GrantResponse;
import io.dotkv.proto.strict.v1.KeepAliveRequest;
import io.dotkv.proto.strict.v1.LockRequest;
import io.dotkv.proto.strict.v1.LockServiceGrpc;
import io.dotkv.proto.strict.v1.RevokeRequest;
import io.dotkv.proto.strict.v1.UnlockRequest;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** {@link Leases} with stages in place of blocking. They complete on the client's I/O thread. Any thread. */
public final class AsyncLeases {
    private static final Duration SHORTEST_WAIT = Duration.ofMillis(1);
    private static final Duration LONGEST_WAIT = Duration.ofDays(36_500);

    private final Caller caller;

    AsyncLeases(Caller caller) {
        this.caller = caller;
    }

    /** See {@link Leases#grant}. */
    public CompletionStage<String> grant(Duration ttl) {
        GrantRequest request =
                GrantRequest.newBuilder().setTtl(Times.message(ttl)).build();
        return Stages.map(caller.call(Call.read(LockServiceGrpc.getGrantMethod(), request)), GrantResponse::getLease);
    }

    /** See {@link Leases#keepAlive}. */
    public CompletionStage<Duration> keepAlive(String lease) {
        KeepAliveRequest request = KeepAliveRequest.newBuilder().setLease(lease).build();
        return Stages.map(
                urgently(LockServiceGrpc.getKeepAliveMethod(), request, StrictRows.ofLease(lease)),
                answer -> Times.duration(answer.getTtl()));
    }

    /** See {@link Leases#revoke}. */
    public CompletionStage<Void> revoke(String lease) {
        RevokeRequest request = RevokeRequest.newBuilder().setLease(lease).build();
        return Stages.done(urgently(LockServiceGrpc.getRevokeMethod(), request, StrictRows.ofLease(lease)));
    }

    public CompletionStage<LockResult> lock(String lease, String name) {
        return lock(lease, name, Duration.ZERO, LockOptions.DEFAULT);
    }

    /** See {@link Leases#lock(String, String, Duration, LockOptions)}. */
    public CompletionStage<LockResult> lock(String lease, String name, Duration wait, LockOptions options) {
        LockRequest.Builder request = LockRequest.newBuilder()
                .setNameBytes(StrictRows.name(name))
                .setLease(lease)
                .setHolders(options.holders())
                .setValue(options.value());
        Duration held = Duration.ZERO;
        if (wait.compareTo(Duration.ZERO) > 0) {
            held = Comparators.min(Comparators.max(wait, SHORTEST_WAIT), LONGEST_WAIT);
            request.setWait(Times.message(held));
        }
        return Stages.map(
                caller.call(Call.read(LockServiceGrpc.getLockMethod(), request.build())
                        .about(StrictRows.ofLock(name))
                        .held(held)),
                answer -> new LockResult(
                        answer.getAcquired() ? OptionalLong.of(answer.getToken()) : OptionalLong.empty(),
                        LockHolder.of(answer.getHoldersList())));
    }

    /** See {@link Leases#unlock}. */
    public CompletionStage<Void> unlock(String lease, String name) {
        UnlockRequest request = UnlockRequest.newBuilder()
                .setLease(lease)
                .setNameBytes(StrictRows.name(name))
                .build();
        return Stages.done(urgently(LockServiceGrpc.getUnlockMethod(), request, StrictRows.ofLock(name)));
    }

    /** A client that is full of other calls must still keep and free its locks. */
    private <Q extends Message, R> CompletableFuture<R> urgently(
            MethodDescriptor<Q, R> method, Q request, ByteString row) {
        return caller.call(Call.read(method, request).about(row).urgent());
    }
}
