package io.dotkv.replication.grpc;

import com.google.rpc.Status;
import io.dotkv.kernel.ByteBudget;
import io.dotkv.proto.replication.v1.GetManyResponse;
import io.dotkv.proto.replication.v1.GetResponse;
import io.dotkv.proto.replication.v1.GetResult;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.grpc.codec.BatchCodec;
import io.dotkv.replication.grpc.codec.StatusTable;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** The results of a batch of gets. Each get has a short failure until a result that fits replaces it. */
final class BatchGets implements BatchResults<GetResponse, GetManyResponse> {
    /** Only the first result may make an answer larger. */
    private static final int USUAL_MAX_BYTES = 8 << 20;

    private static final GetResult LEFT_OUT = failure(StatusTable.of(new Failure(
            Failure.Reason.ANSWER_TOO_LARGE,
            "The result does not fit into this answer. Get the key in another call.")));
    private static final GetResult NO_ROOM = failure(StatusTable.tooManyAnswers());

    /** Kept for each get: one of the failures above, or the tag and the length of a result. */
    private static final long SLOT_BYTES = Math.max(LEFT_OUT.getSerializedSize(), NO_ROOM.getSerializedSize()) + 8L;

    private final List<GetResult> results;
    private final int maxBytes;
    private final ByteBudget.Share room;
    private long bytes;
    private boolean isFull;

    BatchGets(int count, int maxBytes, ByteBudget.Share room) {
        this.results = new ArrayList<>(Collections.nCopies(count, LEFT_OUT));
        this.maxBytes = maxBytes;
        this.room = room;
    }

    @Override
    public boolean isFull() {
        return isFull;
    }

    @Override
    public void done(int index, GetResponse response) {
        add(index, GetResult.newBuilder().setGet(response).build());
    }

    @Override
    public void failed(int index, Status status) {
        add(index, failure(status));
    }

    private void add(int index, GetResult result) {
        int size = result.getSerializedSize();
        long left = maxBytes - SLOT_BYTES * results.size();
        if (size > left) {
            // It would not fit alone either, so it must not keep the other keys out.
            return;
        }
        if (bytes > 0 && bytes + size > Math.min(left, USUAL_MAX_BYTES)) {
            isFull = true;
        } else if (room.grow(size)) {
            bytes += size;
            results.set(index, result);
        } else {
            results.set(index, NO_ROOM);
        }
    }

    @Override
    public GetManyResponse answer() {
        return GetManyResponse.newBuilder().addAllResults(results).build();
    }

    private static GetResult failure(Status status) {
        return GetResult.newBuilder().setFailure(BatchCodec.failure(status)).build();
    }
}
