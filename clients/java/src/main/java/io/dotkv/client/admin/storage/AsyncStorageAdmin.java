package io.dotkv.client.admin.storage;

import com.google.protobuf.ByteString;
import io.dotkv.client.call.Endpoint;
import io.dotkv.client.call.ErrorCode;
import io.dotkv.client.call.RefusedException;
import io.dotkv.client.data.Bytes;
import io.dotkv.client.data.Page;
import io.dotkv.client.internal.Call;
import io.dotkv.client.internal.Caller;
import io.dotkv.client.internal.LeafMaker;
import io.dotkv.client.internal.Messages;
import io.dotkv.client.internal.Pages;
import io.dotkv.client.internal.Stages;
import io.dotkv.proto.storage.v1.KeyedRow;
import io.dotkv.proto.storage.v1.ScanRequest;
import io.dotkv.proto.storage.v1.ScanResponse;
import io.dotkv.proto.storage.v1.StorageServiceGrpc;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** The calls of {@link StorageAdmin}, without blocking. Immutable; any thread. */
public final class AsyncStorageAdmin {
    private final Caller caller;
    private final Endpoint node;

    /** No part of the API. */
    public AsyncStorageAdmin(Caller caller, Endpoint node) {
        this.caller = caller.at(List.of(node));
        this.node = node;
    }

    /** As {@link StorageAdmin#page}. */
    public CompletionStage<Page<StoredRow>> page(Bytes prefix, int pageSize, Optional<String> after) {
        ScanRequest request = ScanRequest.newBuilder()
                .setPrefix(Messages.of(prefix))
                .setLimit(pageSize)
                .setAfter(ByteString.copyFrom(Base64.getUrlDecoder().decode(after.orElse(""))))
                .build();
        return Stages.map(caller.call(Call.read(StorageServiceGrpc.getScanMethod(), request)), this::page);
    }

    private Page<StoredRow> page(ScanResponse answer) {
        if (!answer.hasPage()) {
            String reason = answer.getRefusal().getReason().name();
            throw new RefusedException(
                    reason + ": " + answer.getRefusal().getDetail(), ErrorCode.FAILED_PRECONDITION, reason, node);
        }
        List<StoredRow> rows = answer.getPage().getRowsList().stream()
                .map(AsyncStorageAdmin::row)
                .toList();
        boolean isLast = answer.getPage().getLast() || rows.isEmpty();
        return Pages.of(
                rows,
                isLast
                        ? ""
                        : Base64.getUrlEncoder()
                                .encodeToString(rows.get(rows.size() - 1).key().toByteArray()));
    }

    private static StoredRow row(KeyedRow row) {
        return new StoredRow(
                Messages.bytes(row.getKey()), LeafMaker.leaves(row.getRow().getLeavesList(), StoredRow.Leaf::new));
    }
}
