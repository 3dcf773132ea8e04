package io.dotkv.cli.transfer;

import com.google.protobuf.ByteString;
import com.google.protobuf.Timestamp;
import com.google.protobuf.util.Durations;
import com.google.protobuf.util.Timestamps;
import io.dotkv.proto.replication.v1.Consistency;
import io.dotkv.proto.replication.v1.Content;
import io.dotkv.proto.replication.v1.DataType;
import io.dotkv.proto.replication.v1.Form;
import io.dotkv.proto.replication.v1.GetRequest;
import io.dotkv.proto.replication.v1.PipelineRequest;
import io.dotkv.proto.replication.v1.PipelineResponse;
import io.dotkv.proto.replication.v1.PutRequest;
import io.dotkv.proto.replication.v1.ReadRequest;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.IntStream;

/**
 * The operations by which one entry is loaded, one after the other. One plain value is one put. Several are put with
 * one context that covers what was there before, so that they stay side by side; the oldest first, so that the order is
 * kept. Data types are read, and what differs is changed. Each write has a request id of its own.
 */
final class LoadingSteps {
    private final DumpEntry entry;
    private final Consistency consistency;
    private final boolean isStrict;
    private final Deque<PipelineRequest> next = new ArrayDeque<>();

    LoadingSteps(DumpEntry entry, LoadSettings settings) {
        this.entry = entry;
        this.consistency = settings.consistency();
        this.isStrict = settings.isStrict();
        List<ByteString> values = entry.plainValues();
        if (values.size() == 1) {
            next.add(put(0, ""));
        } else if (values.size() > 1) {
            next.add(PipelineRequest.newBuilder()
                    .setGet(GetRequest.newBuilder()
                            .setRawKey(entry.key())
                            .setForm(Form.RAW)
                            .setConsistency(consistency))
                    .build());
        }
        if (entry.hasTypes()) {
            next.add(PipelineRequest.newBuilder()
                    .setRead(ReadRequest.newBuilder().setRawKey(entry.key()).setConsistency(consistency))
                    .build());
        }
    }

    /** The next operation; empty when the entry is loaded. */
    Optional<PipelineRequest> next() {
        return Optional.ofNullable(next.poll());
    }

    /** The operation before was answered. */
    void answered(PipelineResponse response) {
        if (response.hasGet()) {
            // Newest first, each before those that are there already: the oldest is put first.
            IntStream.range(0, entry.plainValues().size())
                    .forEach(position ->
                            next.addFirst(put(position, response.getGet().getContext())));
        } else if (response.hasRead()) {
            updates(response.getRead().getContent());
        }
    }

    private void updates(Content present) {
        ContentChanges.of(entry, present, consistency)
                .forEach(update -> next.add(PipelineRequest.newBuilder()
                        .setUpdate(update.setRequestId(requestId()))
                        .build()));
    }

    private PipelineRequest put(int position, String context) {
        PutRequest.Builder put = PutRequest.newBuilder();
        ByteString value = entry.plainValues().get(position);
        entry.content().getExpiriesList().stream()
                .filter(expiry -> expiry.getType() == DataType.REGISTER && expiry.getPosition() == position)
                .forEach(expiry -> expire(put, expiry.getExpiresAt()));
        return PipelineRequest.newBuilder()
                .setPut(put.setRawKey(entry.key())
                        .setRawValue(value)
                        .setContext(context)
                        .setConsistency(consistency)
                        .setRequestId(requestId()))
                .build();
    }

    /** A strict key takes only a time to live. It is fixed here, because all attempts must be the same write. */
    private void expire(PutRequest.Builder put, Timestamp time) {
        if (isStrict) {
            put.setTtl(Durations.fromMillis(Math.max(1, Timestamps.toMillis(time) - System.currentTimeMillis())));
        } else {
            put.setExpiresAt(time);
        }
    }

    private static String requestId() {
        return UUID.randomUUID().toString();
    }
}
