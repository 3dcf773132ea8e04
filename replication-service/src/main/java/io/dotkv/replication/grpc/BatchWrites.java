package io.dotkv.replication.grpc;

import com.google.protobuf.Message;
import com.google.rpc.Status;
import io.dotkv.proto.replication.v1.DeleteManyResponse;
import io.dotkv.proto.replication.v1.DeleteResponse;
import io.dotkv.proto.replication.v1.DeleteResult;
import io.dotkv.proto.replication.v1.PutManyResponse;
import io.dotkv.proto.replication.v1.PutResponse;
import io.dotkv.proto.replication.v1.PutResult;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.grpc.codec.BatchCodec;
import io.dotkv.replication.grpc.codec.StatusTable;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Function;

/**
 * The results of a batch of writes. The result of a write that began is never dropped. Instead, no further write begins
 * when the answer is large.
 *
 * @param <E> one result in the answer
 */
final class BatchWrites<R, E extends Message, T> implements BatchResults<R, T> {
    /** The rest of 4 MiB is for the writes in flight, with contexts of 16 KiB, and for those that do not begin. */
    private static final int FULL_BYTES = 1500 << 10;

    /** A put whose condition fails has the current values only if they are small. */
    private static final int CURRENT_BYTES = 16 << 10;

    private static final Status NOT_BEGUN = StatusTable.ofWrite(
            new Result.NotApplied<>(new Failure(
                    Failure.Reason.ANSWER_TOO_LARGE,
                    "The write was not applied: the answer of the batch is full. Send it in another call.")),
            "");

    private final List<E> results;
    private final Function<R, E> ofResponse;
    private final Function<Status, E> ofFailure;
    private final Function<List<E>, T> ofAll;
    private long bytes;

    private BatchWrites(
            int count, Function<R, E> ofResponse, Function<Status, E> ofFailure, Function<List<E>, T> ofAll) {
        this.results = new ArrayList<>(Collections.nCopies(count, ofFailure.apply(NOT_BEGUN)));
        this.ofResponse = ofResponse;
        this.ofFailure = ofFailure;
        this.ofAll = ofAll;
    }

    static BatchResults<PutResponse, PutManyResponse> ofPuts(int count) {
        return new BatchWrites<PutResponse, PutResult, PutManyResponse>(
                count,
                response -> PutResult.newBuilder()
                        .setPut(
                                response.getSerializedSize() > CURRENT_BYTES
                                        ? response.toBuilder().clearCurrent().build()
                                        : response)
                        .build(),
                status -> PutResult.newBuilder()
                        .setFailure(BatchCodec.failure(status))
                        .build(),
                all -> PutManyResponse.newBuilder().addAllResults(all).build());
    }

    static BatchResults<DeleteResponse, DeleteManyResponse> ofDeletes(int count) {
        return new BatchWrites<DeleteResponse, DeleteResult, DeleteManyResponse>(
                count,
                response -> DeleteResult.newBuilder().setDelete(response).build(),
                status -> DeleteResult.newBuilder()
                        .setFailure(BatchCodec.failure(status))
                        .build(),
                all -> DeleteManyResponse.newBuilder().addAllResults(all).build());
    }

    @Override
    public boolean isFull() {
        return bytes > FULL_BYTES;
    }

    @Override
    public void done(int index, R response) {
        add(index, ofResponse.apply(response));
    }

    @Override
    public void failed(int index, Status status) {
        add(index, ofFailure.apply(status));
    }

    private void add(int index, E result) {
        bytes += result.getSerializedSize();
        results.set(index, result);
    }

    @Override
    public T answer() {
        return ofAll.apply(results);
    }
}
