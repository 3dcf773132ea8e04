package io.dotkv.client.admin.transfer;

import io.dotkv.client.call.Consistency;
import io.dotkv.client.collections.StoredKind;
import io.dotkv.client.collections.StoredRecord;
import io.dotkv.client.data.Bytes;
import io.dotkv.client.internal.Call;
import io.dotkv.client.internal.Caller;
import io.dotkv.client.internal.Messages;
import io.dotkv.client.internal.Stages;
import io.dotkv.proto.collection.v1.Kind;
import io.dotkv.proto.transfer.v1.KeyPage;
import io.dotkv.proto.transfer.v1.KeyRecords;
import io.dotkv.proto.transfer.v1.KeyReplacement;
import io.dotkv.proto.transfer.v1.ListLibrariesRequest;
import io.dotkv.proto.transfer.v1.LoadLibraryRequest;
import io.dotkv.proto.transfer.v1.ReadKeysRequest;
import io.dotkv.proto.transfer.v1.ReplaceKeysRequest;
import io.dotkv.proto.transfer.v1.ReplaceKeysResponse;
import io.dotkv.proto.transfer.v1.TransferServiceGrpc;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;

/** The calls of {@link TransferAdmin}, without blocking. Immutable; any thread. */
public final class AsyncTransferAdmin {

    private final Caller caller;

    /** No part of the API. */
    public AsyncTransferAdmin(Caller caller) {
        this.caller = caller;
    }

    /** As {@link TransferAdmin#replace}. */
    public CompletionStage<List<Boolean>> replace(List<KeyPart> keys, Consistency level) {
        // A node pays for an id with each key. Two attempts at different replicas would double only a list.
        String id = keys.stream().anyMatch(key -> key.kind() == StoredKind.LIST) ? Call.newRequestId() : "";
        ReplaceKeysRequest.Builder request = ReplaceKeysRequest.newBuilder()
                .setConsistency(Messages.of(level))
                .setRequestId(id);
        for (KeyPart key : keys) {
            KeyRecords.Builder content = KeyRecords.newBuilder().setExpiresMillis(key.expiresMillis());
            for (StoredRecord each : key.records()) {
                content.addRecords(io.dotkv.proto.collection.v1.StoredRecord.newBuilder()
                        .setName(Messages.of(each.name()))
                        .setRank(Messages.of(each.rank()))
                        .setValue(Messages.of(each.value())));
            }
            request.addKeys(KeyReplacement.newBuilder()
                    .setKey(Messages.of(key.key()))
                    .setKind(Kind.valueOf(key.kind().name()))
                    .setContent(content));
        }
        return Stages.map(
                caller.call(Call.write(TransferServiceGrpc.getReplaceKeysMethod(), request.build(), id)),
                ReplaceKeysResponse::getReplacedList);
    }

    /** As {@link TransferAdmin#readAfter}. */
    public CompletionStage<List<KeyPart>> readAfter(List<KeyPart> parts, Consistency level) {
        List<KeyPart> asked = List.copyOf(parts);
        ReadKeysRequest.Builder request = ReadKeysRequest.newBuilder().setConsistency(Messages.ofReads(level));
        asked.forEach(part -> request.addKeysBuilder()
                .setKey(Messages.of(part.key()))
                .setKind(Kind.valueOf(part.kind().name()))
                .setCursor(Messages.of(part.next())));
        return Stages.map(
                caller.call(Call.read(TransferServiceGrpc.getReadKeysMethod(), request.build())),
                answer -> IntStream.range(0, answer.getPagesCount())
                        .mapToObj(at -> partAfter(asked.get(at), answer.getPages(at)))
                        .toList());
    }

    private static KeyPart partAfter(KeyPart before, KeyPage page) {
        return new KeyPart(
                before.key(),
                before.kind(),
                page.getContent().getRecordsList().stream()
                        .map(each -> new StoredRecord(
                                Messages.bytes(each.getName()),
                                Messages.bytes(each.getRank()),
                                Messages.bytes(each.getValue())))
                        .toList(),
                page.getContent().getExpiresMillis(),
                Messages.bytes(page.getNextCursor()));
    }

    /** As {@link TransferAdmin#libraries}. */
    public CompletionStage<List<Bytes>> libraries() {
        return Stages.map(
                caller.call(Call.read(
                        TransferServiceGrpc.getListLibrariesMethod(), ListLibrariesRequest.getDefaultInstance())),
                answer -> answer.getSourcesList().stream().map(Messages::bytes).toList());
    }

    /** As {@link TransferAdmin#loadLibrary}. Its value is true. */
    public CompletionStage<Boolean> loadLibrary(Bytes source) {
        LoadLibraryRequest request =
                LoadLibraryRequest.newBuilder().setSource(Messages.of(source)).build();
        return Stages.map(
                caller.call(Call.write(TransferServiceGrpc.getLoadLibraryMethod(), request, "")), unused -> true);
    }
}
