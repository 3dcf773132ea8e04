package io.dotkv.replication.strict.grpc;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.ports.Clock;
import io.dotkv.proto.strict.v1.GetHoldersRequest;
import io.dotkv.proto.strict.v1.GetHoldersResponse;
import io.dotkv.proto.strict.v1.GrantRequest;
import io.dotkv.proto.strict.v1.GrantResponse;
import io.dotkv.proto.strict.v1.Holder;
import io.dotkv.proto.strict.v1.KeepAliveRequest;
import io.dotkv.proto.strict.v1.KeepAliveResponse;
import io.dotkv.proto.strict.v1.LockRequest;
import io.dotkv.proto.strict.v1.LockResponse;
import io.dotkv.proto.strict.v1.LockServiceGrpc;
import io.dotkv.proto.strict.v1.RevokeRequest;
import io.dotkv.proto.strict.v1.RevokeResponse;
import io.dotkv.proto.strict.v1.UnlockRequest;
import io.dotkv.proto.strict.v1.UnlockResponse;
import io.dotkv.replication.grpc.ReplicationGrpcSettings;
import io.dotkv.replication.grpc.Rpcs;
import io.dotkv.replication.grpc.codec.FailureException;
import io.dotkv.replication.grpc.codec.RequestCheck;
import io.dotkv.replication.grpc.codec.TimeCodec;
import io.dotkv.replication.strict.Leases;
import io.dotkv.replication.strict.Locks;
import io.dotkv.replication.strict.StrictKeys;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/** Offers leases, locks and elections over gRPC. Handlers never block. */
public final class LockGrpcService extends LockServiceGrpc.LockServiceImplBase {
    private static final long DEFAULT_TTL_MILLIS = 10_000;
    private static final int MAX_VALUE_BYTES = 512;
    private static final Pattern LEASE = Pattern.compile("[0-9a-f]{16}");

    private final Leases leases;
    private final Locks locks;
    private final Clock clock;
    private final ReplicationGrpcSettings settings;

    public LockGrpcService(StrictKeys keys, Clock clock, ReplicationGrpcSettings settings) {
        this.leases = new Leases(keys);
        this.locks = new Locks(keys, leases);
        this.clock = clock;
        this.settings = settings;
    }

    @Override
    public void grant(GrantRequest request, StreamObserver<GrantResponse> out) {
        Rpcs.write(
                out,
                "",
                () -> {
                    RequestCheck check = check();
                    long ttlMillis =
                            request.hasTtl() ? TimeCodec.millis("ttl", request.getTtl(), check) : DEFAULT_TTL_MILLIS;
                    check.passed();
                    return leases.grant(ttlMillis, deadlineNanos());
                },
                lease -> GrantResponse.newBuilder()
                        .setLease(lease.id())
                        .setTtl(TimeCodec.duration(lease.ttlMillis()))
                        .build());
    }

    @Override
    public void keepAlive(KeepAliveRequest request, StreamObserver<KeepAliveResponse> out) {
        Rpcs.write(
                out,
                "",
                () -> leases.keepAlive(lease(request.getLease(), check()), deadlineNanos()),
                lease -> KeepAliveResponse.newBuilder()
                        .setTtl(TimeCodec.duration(lease.ttlMillis()))
                        .build());
    }

    @Override
    public void revoke(RevokeRequest request, StreamObserver<RevokeResponse> out) {
        Rpcs.write(
                out,
                "",
                () -> leases.revoke(lease(request.getLease(), check()), deadlineNanos()),
                chosen -> RevokeResponse.getDefaultInstance());
    }

    @Override
    public void lock(LockRequest request, StreamObserver<LockResponse> out) {
        Rpcs.write(
                out,
                "",
                () -> {
                    RequestCheck check = check();
                    check.value("value", request.getValueBytes(), MAX_VALUE_BYTES);
                    long waitNanos = request.getWait().getSerializedSize() == 0
                            ? 0
                            : TimeUnit.MILLISECONDS.toNanos(TimeCodec.millis("wait", request.getWait(), check));
                    Locks.Claim claim = new Locks.Claim(
                            check.name("name", request.getName()),
                            Math.max(1, check.atMost("holders", request.getHolders(), Locks.MAX_HOLDERS)),
                            lease(request.getLease(), check),
                            request.getValue());
                    long deadlineNanos = Rpcs.deadlineNanos(clock, settings, waitNanos);
                    // The last try needs some time too.
                    return locks.acquire(
                            claim,
                            Math.min(waitNanos, deadlineNanos - clock.monotonicNanos() - TimeUnit.SECONDS.toNanos(1)),
                            deadlineNanos);
                },
                holders -> {
                    LockResponse.Builder response =
                            LockResponse.newBuilder().setAcquired(false).addAllHolders(encode(holders));
                    holders.stream()
                            .filter(holder -> holder.lease().equals(request.getLease()))
                            .forEach(own -> response.setAcquired(true).setToken(own.token()));
                    return response.build();
                });
    }

    @Override
    public void unlock(UnlockRequest request, StreamObserver<UnlockResponse> out) {
        RequestCheck check = check();
        Rpcs.write(
                out,
                "",
                () -> locks.release(
                        check.name("name", request.getName()), lease(request.getLease(), check), deadlineNanos()),
                chosen -> UnlockResponse.getDefaultInstance());
    }

    @Override
    public void getHolders(GetHoldersRequest request, StreamObserver<GetHoldersResponse> out) {
        Rpcs.read(
                out,
                () -> {
                    RequestCheck check = new RequestCheck("The request");
                    Bytes name = check.name("name", request.getName());
                    check.passed();
                    return locks.holders(name, deadlineNanos());
                },
                holders -> GetHoldersResponse.newBuilder()
                        .addAllHolders(encode(holders))
                        .build());
    }

    private static List<Holder> encode(List<Locks.Holder> holders) {
        return holders.stream()
                .map(each -> Holder.newBuilder()
                        .setLease(each.lease())
                        .setValue(each.value())
                        .setToken(each.token())
                        .build())
                .toList();
    }

    /** The id of a lease, if it and all fields that were checked before are valid. */
    private static String lease(String id, RequestCheck check) throws FailureException {
        if (!LEASE.matcher(id).matches()) {
            check.wrong("lease", "must be the id that Grant has returned: 16 hexadecimal digits");
        }
        check.passed();
        return id;
    }

    private static RequestCheck check() {
        return new RequestCheck("The request", true);
    }

    private long deadlineNanos() {
        return Rpcs.deadlineNanos(clock, settings, 0);
    }
}
