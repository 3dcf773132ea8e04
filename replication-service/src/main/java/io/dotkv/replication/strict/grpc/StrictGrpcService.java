package io.dotkv.replication.strict.grpc;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.ports.Clock;
import io.dotkv.proto.strict.v1.BatchRequest;
import io.dotkv.proto.strict.v1.BatchResponse;
import io.dotkv.proto.strict.v1.DeleteRequest;
import io.dotkv.proto.strict.v1.DeleteResponse;
import io.dotkv.proto.strict.v1.Entry;
import io.dotkv.proto.strict.v1.ExpireRequest;
import io.dotkv.proto.strict.v1.ExpireResponse;
import io.dotkv.proto.strict.v1.GetRequest;
import io.dotkv.proto.strict.v1.GetResponse;
import io.dotkv.proto.strict.v1.IncrementRequest;
import io.dotkv.proto.strict.v1.IncrementResponse;
import io.dotkv.proto.strict.v1.NextRequest;
import io.dotkv.proto.strict.v1.NextResponse;
import io.dotkv.proto.strict.v1.PutRequest;
import io.dotkv.proto.strict.v1.PutResponse;
import io.dotkv.proto.strict.v1.ScanRequest;
import io.dotkv.proto.strict.v1.ScanResponse;
import io.dotkv.proto.strict.v1.StrictServiceGrpc;
import io.dotkv.replication.api.Replication;
import io.dotkv.replication.grpc.ReplicationGrpcSettings;
import io.dotkv.replication.grpc.Rpcs;
import io.dotkv.replication.grpc.codec.RequestCheck;
import io.dotkv.replication.strict.Sequences;
import io.dotkv.replication.strict.StrictKeys;
import io.dotkv.replication.strict.StrictScan;
import io.dotkv.storage.api.strict.Group;
import io.dotkv.storage.api.strict.KeySpace;
import io.dotkv.storage.api.strict.Transaction;
import io.dotkv.storage.api.strict.TransactionId;
import io.grpc.Context;
import io.grpc.stub.StreamObserver;
import java.util.function.Function;

/** Offers strict keys and sequences over gRPC. Handlers never block. */
public final class StrictGrpcService extends StrictServiceGrpc.StrictServiceImplBase {
    /** The name of the user of the current call, which an interceptor sets; empty if it has none. */
    public static final Context.Key<String> USER = Context.keyWithDefault("dotkv-strict-user", "");

    private static final int MAX_NUMBERS = 1_000_000;
    private static final int DEFAULT_GROUPS = 256;
    private static final int MAX_GROUPS = 1_000;

    private final StrictKeys keys;
    private final StrictScan scans;
    private final Sequences sequences;
    private final Clock clock;
    private final ReplicationGrpcSettings settings;

    public StrictGrpcService(StrictKeys keys, Replication rows, Clock clock, ReplicationGrpcSettings settings) {
        this.keys = keys;
        this.scans = new StrictScan(keys, rows);
        this.sequences = new Sequences(keys);
        this.clock = clock;
        this.settings = settings;
    }

    @Override
    public void get(GetRequest request, StreamObserver<GetResponse> out) {
        RequestCheck check = new RequestCheck("The strict read");
        Bytes key = check.name("key", request.getKey());
        Rpcs.read(
                out,
                () -> {
                    check.passed();
                    return keys.read(KeySpace.KEYS.row(KeySpace.groupOf(key)), deadlineNanos());
                },
                chosen -> GetResponse.newBuilder()
                        .setEntry(TransactionCodec.entry(chosen.group(), key))
                        .build());
    }

    /**
     * Only a request with a condition is shown the value, also if it repeats the id of another: its caller may read.
     */
    @Override
    public void put(PutRequest request, StreamObserver<PutResponse> out) {
        write(codec().add(request), request.getRequestId(), out, batch -> {
            PutResponse.Builder response =
                    PutResponse.newBuilder().setResult(batch.getResult()).setVersion(batch.getVersion());
            if (request.hasOnlyIf()) {
                batch.getCurrentList().forEach(response::setCurrent);
            }
            return response.build();
        });
    }

    @Override
    public void delete(DeleteRequest request, StreamObserver<DeleteResponse> out) {
        write(codec().add(request), request.getRequestId(), out, batch -> {
            DeleteResponse.Builder response =
                    DeleteResponse.newBuilder().setResult(batch.getResult()).setVersion(batch.getVersion());
            if (request.hasOnlyIf()) {
                batch.getCurrentList().forEach(response::setCurrent);
            }
            return response.build();
        });
    }

    @Override
    public void increment(IncrementRequest request, StreamObserver<IncrementResponse> out) {
        write(codec().add(request), request.getRequestId(), out, batch -> {
            IncrementResponse.Builder response =
                    IncrementResponse.newBuilder().setResult(batch.getResult()).setVersion(batch.getVersion());
            batch.getCurrentList().forEach(response::setCurrent);
            batch.getNumbersList().forEach(response::setNumber);
            return response.build();
        });
    }

    @Override
    public void expire(ExpireRequest request, StreamObserver<ExpireResponse> out) {
        write(codec().add(request), request.getRequestId(), out, batch -> {
            ExpireResponse.Builder response =
                    ExpireResponse.newBuilder().setResult(batch.getResult()).setVersion(batch.getVersion());
            batch.getCurrentList().forEach(response::setCurrent);
            return response.build();
        });
    }

    @Override
    public void batch(BatchRequest request, StreamObserver<BatchResponse> out) {
        write(codec().add(request), request.getRequestId(), out, Function.identity());
    }

    @Override
    public void next(NextRequest request, StreamObserver<NextResponse> out) {
        Rpcs.read(
                out,
                () -> {
                    RequestCheck check = new RequestCheck("The request for numbers");
                    Bytes name = check.name("name", request.getName());
                    int count = Math.max(1, check.atMost("count", request.getCount(), MAX_NUMBERS));
                    int cache = check.atMost("cache", request.getCache(), MAX_NUMBERS);
                    if (request.getAfter() < 0) {
                        check.wrong("after", "is above all numbers of a sequence");
                    }
                    check.passed();
                    return sequences.next(name, count, cache, request.getAfter(), deadlineNanos());
                },
                block -> NextResponse.newBuilder()
                        .setFirst(block.first())
                        .setLast(block.last())
                        .build());
    }

    @Override
    public void scan(ScanRequest request, StreamObserver<ScanResponse> out) {
        Rpcs.read(
                out,
                () -> {
                    RequestCheck check = new RequestCheck("The scan of strict keys");
                    Bytes prefix = check.value("prefix", request.getPrefixBytes(), KeySpace.MAX_KEY_BYTES);
                    int groups = check.atMost("page_size", request.getPageSize(), MAX_GROUPS);
                    check.passed();
                    return scans.page(
                            prefix, request.getPageToken(), groups == 0 ? DEFAULT_GROUPS : groups, deadlineNanos());
                },
                page -> {
                    ScanResponse.Builder response = ScanResponse.newBuilder()
                            .setNextPageToken(page.next().orElse(""));
                    page.entries().forEach((key, value) -> {
                        Entry entry = TransactionCodec.entry(key, value);
                        response.addEntries(
                                request.getKeysOnly()
                                        ? entry.toBuilder().clearValueForm().build()
                                        : entry);
                    });
                    return response.build();
                });
    }

    private <T> void write(
            TransactionCodec codec, String requestId, StreamObserver<T> out, Function<BatchResponse, T> respond) {
        Rpcs.write(
                out,
                requestId,
                () -> {
                    Key row = codec.row(requestId);
                    Transaction transaction = codec.transaction();
                    return keys.write(
                            row,
                            transaction,
                            requestId.isEmpty() || transaction.isRead()
                                    ? TransactionId.NONE
                                    : TransactionId.of(requestId).ofUser(USER.get()),
                            deadlineNanos());
                },
                chosen -> respond.apply(codec.encode(chosen, requestId)));
    }

    private TransactionCodec codec() {
        return new TransactionCodec(Math.min(settings.maxValueBytes(), Group.MAX_BYTES));
    }

    private long deadlineNanos() {
        return Rpcs.deadlineNanos(clock, settings, 0);
    }
}
