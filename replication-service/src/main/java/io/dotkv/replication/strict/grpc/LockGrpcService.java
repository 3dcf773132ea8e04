package io.dotkv.replication.strict.grpc;

import io.dotkv.kernel.Bytes;
import io.dotkv.proto.strict.v1.GetHoldersRequest;
import io.dotkv.proto.strict.v1.GetHoldersResponse;
import io.dotkv.proto.strict.v1.GrantRequest;
import io.dotkv.proto.strict.v1.GrantResponse;
import io.dotkv.proto.strict.v1.Holder;
import io.dotkv.proto.strict.v1.KeepAliveRequest;
import io.dotkv.proto.strict.v1.KeepAliveResponse;
import io.dotkv.proto.strict.v1.ListLocksRequest;
import io.dotkv.proto.strict.v1.ListLocksResponse;
import io.dotkv.proto.strict.v1.ListedLock;
import io.dotkv.proto.strict.v1.LockRequest;
import io.dotkv.proto.strict.v1.LockResponse;
import io.dotkv.proto.strict.v1.LockServiceGrpc;
import io.dotkv.proto.strict.v1.RevokeRequest;
import io.dotkv.proto.strict.v1.RevokeResponse;
import io.dotkv.proto.strict.v1.UnlockRequest;
import io.dotkv.proto.strict.v1.UnlockResponse;
import io.dotkv.replication.api.ListRequest;
import io.dotkv.replication.api.LockOperation;
import io.dotkv.replication.grpc.Decoded;
import io.dotkv.replication.grpc.Rpcs;
import io.dotkv.replication.grpc.codec.RequestCheck;
import io.dotkv.replication.grpc.codec.TimeCodec;
import io.dotkv.wire.AlgebraCodec;
import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/** Offers leases, locks and elections over gRPC. */
public record LockGrpcService(Rpcs rpcs) implements BindableService {

    private static final long DEFAULT_TTL_MILLIS = 10_000;
    private static final int MAX_VALUE_BYTES = 512;
    private static final Pattern LEASE = Pattern.compile("[0-9a-f]{16}");

    @Override
    public ServerServiceDefinition bindService() {
        return ServerServiceDefinition.builder(LockServiceGrpc.getServiceDescriptor())
                .addMethod(LockServiceGrpc.getGrantMethod(), rpcs.unary(this::grant))
                .addMethod(LockServiceGrpc.getKeepAliveMethod(), rpcs.unary(this::keepAlive))
                .addMethod(LockServiceGrpc.getRevokeMethod(), rpcs.unary(this::revoke))
                .addMethod(LockServiceGrpc.getLockMethod(), rpcs.unary(lock -> waitNanos(lock, check()), this::lock))
                .addMethod(LockServiceGrpc.getUnlockMethod(), rpcs.unary(this::unlock))
                .addMethod(LockServiceGrpc.getGetHoldersMethod(), rpcs.unary(this::getHolders))
                .addMethod(LockServiceGrpc.getListLocksMethod(), rpcs.unary(this::listLocks))
                .build();
    }

    private Decoded<?, GrantResponse> grant(GrantRequest request, long deadlineNanos) {
        RequestCheck check = check();
        long ttlMillis = request.hasTtl() ? TimeCodec.millis("ttl", request.getTtl(), check) : DEFAULT_TTL_MILLIS;
        return Decoded.write(
                check.passed(new LockOperation.Grant(ttlMillis, deadlineNanos)),
                lease -> GrantResponse.newBuilder()
                        .setLease(lease.id())
                        .setTtl(AlgebraCodec.duration(lease.ttlMillis()))
                        .build());
    }

    private Decoded<?, KeepAliveResponse> keepAlive(KeepAliveRequest request, long deadlineNanos) {
        RequestCheck check = check();
        return Decoded.write(
                check.passed(new LockOperation.KeepAlive(lease(request.getLease(), check), deadlineNanos)),
                lease -> KeepAliveResponse.newBuilder()
                        .setTtl(AlgebraCodec.duration(lease.ttlMillis()))
                        .build());
    }

    private Decoded<?, RevokeResponse> revoke(RevokeRequest request, long deadlineNanos) {
        RequestCheck check = check();
        return Decoded.write(
                check.passed(new LockOperation.Revoke(lease(request.getLease(), check), deadlineNanos)),
                _ -> RevokeResponse.getDefaultInstance());
    }

    private Decoded<?, LockResponse> lock(LockRequest request, long deadlineNanos) {
        RequestCheck check = check();
        check.value("value", request.getValueBytes(), MAX_VALUE_BYTES);
        long waitNanos = waitNanos(request, check);
        LockOperation.Claim claim = new LockOperation.Claim(
                check.name("name", request.getName()),
                Math.max(1, check.atMost("holders", request.getHolders(), LockOperation.MAX_HOLDERS)),
                lease(request.getLease(), check),
                request.getValue());
        LockOperation.Lock lock = new LockOperation.Lock(claim, waitNanos, deadlineNanos);
        return Decoded.write(check.passed(lock), holders -> {
            LockResponse.Builder response =
                    LockResponse.newBuilder().setAcquired(false).addAllHolders(encode(holders));
            lock.acquiredIn(holders).ifPresent(own -> response.setAcquired(true).setToken(own.token()));
            return response.build();
        });
    }

    private static long waitNanos(LockRequest request, RequestCheck check) {
        return request.getWait().getSerializedSize() == 0
                ? 0
                : TimeUnit.MILLISECONDS.toNanos(TimeCodec.millis("wait", request.getWait(), check));
    }

    private Decoded<?, UnlockResponse> unlock(UnlockRequest request, long deadlineNanos) {
        RequestCheck check = check();
        Bytes name = check.name("name", request.getName());
        return Decoded.write(
                check.passed(new LockOperation.Unlock(name, lease(request.getLease(), check), deadlineNanos)),
                _ -> UnlockResponse.getDefaultInstance());
    }

    private Decoded<?, GetHoldersResponse> getHolders(GetHoldersRequest request, long deadlineNanos) {
        RequestCheck check = check();
        return Decoded.read(
                check.passed(new LockOperation.GetHolders(check.name("name", request.getName()), deadlineNanos)),
                holders -> GetHoldersResponse.newBuilder()
                        .addAllHolders(encode(holders))
                        .build());
    }

    private Decoded<?, ListLocksResponse> listLocks(ListLocksRequest request, long deadlineNanos) {
        RequestCheck check = check();
        ListRequest page =
                check.listing(request.getPrefixBytes(), request.getPageSize(), request.getPageToken(), deadlineNanos);
        return Decoded.read(check.passed(new LockOperation.ListLocks(page)), locks -> {
            ListLocksResponse.Builder response =
                    ListLocksResponse.newBuilder().setNextPageToken(locks.next().orElse(""));
            for (LockOperation.Taken lock : locks.items()) {
                ListedLock.Builder listed = response.addLocksBuilder()
                        .setNameBytes(AlgebraCodec.encode(lock.name()))
                        .setWaiters(lock.waiters());
                lock.holders()
                        .forEach(each -> listed.addHoldersBuilder()
                                .setValue(each.value())
                                .setToken(each.token()));
            }
            return response.build();
        });
    }

    private static List<Holder> encode(List<LockOperation.Holder> holders) {
        return holders.stream()
                .map(each -> Holder.newBuilder()
                        .setLease(each.lease())
                        .setValue(each.value())
                        .setToken(each.token())
                        .build())
                .toList();
    }

    private static String lease(String id, RequestCheck check) {
        if (!LEASE.matcher(id).matches()) {
            check.wrong("lease", "must be the id that Grant has returned: 16 hexadecimal digits");
        }
        return id;
    }

    private static RequestCheck check() {
        return new RequestCheck("The request");
    }
}
