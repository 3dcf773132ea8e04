package io.dotkv.storage.grpc.codec;

import com.google.common.collect.Lists;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.proto.storage.v1.CallBatchRequest;
import io.dotkv.proto.storage.v1.CallBatchResponse;
import io.dotkv.proto.storage.v1.DropBatches;
import io.dotkv.proto.storage.v1.FetchedBatch;
import io.dotkv.proto.storage.v1.FindReceipt;
import io.dotkv.proto.storage.v1.HeldBatches;
import io.dotkv.proto.storage.v1.ListHeldBatches;
import io.dotkv.proto.storage.v1.ReplicateBatch;
import io.dotkv.proto.storage.v1.ReplicatedBatch;
import io.dotkv.proto.storage.v1.SealProgram;
import io.dotkv.proto.storage.v1.TakeBatches;
import io.dotkv.proto.storage.v1.TakenBatches;
import io.dotkv.proto.storage.v1.UndoBatches;
import io.dotkv.storage.api.BatchCall;
import io.dotkv.storage.api.CommandBatch;
import io.dotkv.wire.AlgebraCodec;
import java.util.Optional;

/** Converts each {@link BatchCall} and its answer to messages and back. */
public final class BatchCallCodec {

    private BatchCallCodec() {}

    public static CallBatchRequest.Builder encode(BatchCall<?> call, long nowNanos) {
        CallBatchRequest.Builder request =
                CallBatchRequest.newBuilder().setTimeoutMicros(TimeLimits.microsLeft(call.deadlineNanos(), nowNanos));
        return switch (call) {
            case BatchCall.Replicate it -> request.setPlacement(it.placement()).setReplicate(encode(it));
            case BatchCall.Take it -> request.setTake(TakeBatches.newBuilder().setRemote(it.isRemote()));
            case BatchCall.Prepare it -> request.setPlacement(it.placement()).setPrepare(RecoveryCodec.encode(it));
            case BatchCall.Fetch it -> request.setFetch(BatchCodec.encode(it.id()));
            case BatchCall.Restore it -> request.setPlacement(it.placement()).setRestore(BatchCodec.encode(it.batch()));
            case BatchCall.Accept it -> request.setPlacement(it.placement()).setAccept(RecoveryCodec.encode(it));
            case BatchCall.Undo it ->
                request.setUndo(UndoBatches.newBuilder().addAllBatches(Lists.transform(it.ids(), BatchCodec::encode)));
            case BatchCall.Drop it ->
                request.setDrop(DropBatches.newBuilder()
                        .addAllOutdated(Lists.transform(it.outdated(), BatchCodec::encode))
                        .addAllCaughtUp(Lists.transform(it.caughtUp(), BatchCodec::encode)));
            case BatchCall.Open it -> request.setOpen(RecoveryCodec.encode(it));
            case BatchCall.NoteFull it -> request.setNoteFull(it.partition().number());
            case BatchCall.ListHeld _ -> request.setListHeld(ListHeldBatches.getDefaultInstance());
            case BatchCall.CommitProgram it ->
                request.setPlacement(it.placement()).setSealProgram(encode(it));
            case BatchCall.FindReceipt it ->
                request.setPlacement(it.placement()).setFindReceipt(encode(it));
            case BatchCall.SpillProgram it -> request.setSpillProgram(SegmentCodec.encode(it));
            case BatchCall.FetchSegments it -> request.setFetchSegments(SegmentCodec.encode(it));
            case BatchCall.StoreSegments it -> request.setStoreSegments(SegmentCodec.encode(it));
        };
    }

    public static ReceivedCall<?, CallBatchResponse.Builder> decode(CallBatchRequest request, long deadlineNanos)
            throws MalformedException {
        long placement = StorageRequestCodec.placement(request.getPlacement());
        CallBatchResponse.Builder response = CallBatchResponse.newBuilder();
        return switch (request.getCallCase()) {
            case REPLICATE ->
                new ReceivedCall<>(
                        decode(request.getReplicate(), placement, deadlineNanos),
                        ack -> response.setReplicated(encode(ack)));
            case TAKE ->
                new ReceivedCall<>(
                        new BatchCall.Take(request.getTake().getRemote(), deadlineNanos),
                        work -> response.setTaken(encode(work)));
            case PREPARE ->
                new ReceivedCall<>(
                        RecoveryCodec.decode(request.getPrepare(), placement, deadlineNanos),
                        prepared -> response.setPrepared(RecoveryCodec.encode(prepared)));
            case FETCH ->
                new ReceivedCall<>(
                        new BatchCall.Fetch(BatchCodec.decode(request.getFetch()), deadlineNanos),
                        batch -> response.setFetched(encode(batch)));
            case RESTORE ->
                new ReceivedCall<>(
                        new BatchCall.Restore(placement, BatchCodec.decode(request.getRestore()), deadlineNanos),
                        response::setRestored);
            case ACCEPT ->
                new ReceivedCall<>(
                        RecoveryCodec.decode(request.getAccept(), placement, deadlineNanos),
                        accepted -> response.setAccepted(RecoveryCodec.encode(accepted)));
            case UNDO ->
                new ReceivedCall<>(
                        new BatchCall.Undo(
                                AlgebraCodec.decodeAll(request.getUndo().getBatchesList(), BatchCodec::decode),
                                deadlineNanos),
                        response::setUndone);
            case DROP ->
                new ReceivedCall<>(
                        new BatchCall.Drop(
                                AlgebraCodec.decodeAll(request.getDrop().getOutdatedList(), BatchCodec::decode),
                                AlgebraCodec.decodeAll(request.getDrop().getCaughtUpList(), BatchCodec::decode),
                                deadlineNanos),
                        response::setDropped);
            case OPEN ->
                new ReceivedCall<>(RecoveryCodec.decode(request.getOpen(), deadlineNanos), response::setOpened);
            case NOTE_FULL ->
                new ReceivedCall<>(
                        new BatchCall.NoteFull(StorageRequestCodec.partition(request.getNoteFull()), deadlineNanos),
                        response::setNoted);
            case LIST_HELD ->
                new ReceivedCall<>(
                        new BatchCall.ListHeld(deadlineNanos),
                        held -> response.setHeld(
                                HeldBatches.newBuilder().addAllBatches(Lists.transform(held, BatchCodec::encode))));
            case SEAL_PROGRAM ->
                new ReceivedCall<>(decode(request.getSealProgram(), placement, deadlineNanos), response::setCommitted);
            case FIND_RECEIPT ->
                new ReceivedCall<>(
                        decode(request.getFindReceipt(), placement, deadlineNanos),
                        receipt -> response.setReceipt(BatchCodec.encode(receipt)));
            case SPILL_PROGRAM ->
                new ReceivedCall<>(
                        SegmentCodec.decode(request.getSpillProgram(), deadlineNanos),
                        spilled -> response.setSpilled(SegmentCodec.encode(spilled)));
            case FETCH_SEGMENTS ->
                new ReceivedCall<>(
                        SegmentCodec.decode(request.getFetchSegments(), deadlineNanos),
                        segments -> response.setFetchedSegments(SegmentCodec.encode(segments)));
            case STORE_SEGMENTS ->
                new ReceivedCall<>(
                        SegmentCodec.decode(request.getStoreSegments(), deadlineNanos), response::setStoredSegments);
            case CALL_NOT_SET -> throw new MalformedException("the request has no call that this version knows");
        };
    }

    public static <R> R decode(CallBatchResponse response, BatchCall<R> call) throws MalformedException {
        return switch (call) {
            case BatchCall.Replicate it
            when response.hasReplicated() -> it.answeredWith(decode(response.getReplicated()));
            case BatchCall.Take it when response.hasTaken() -> it.answeredWith(decode(response.getTaken()));
            case BatchCall.Prepare it
            when response.hasPrepared() -> it.answeredWith(RecoveryCodec.decode(response.getPrepared()));
            case BatchCall.Fetch it when response.hasFetched() -> it.answeredWith(decode(response.getFetched()));
            case BatchCall.Restore it when response.hasRestored() -> it.answeredWith(response.getRestored());
            case BatchCall.Accept it
            when response.hasAccepted() -> it.answeredWith(RecoveryCodec.decode(response.getAccepted()));
            case BatchCall.Undo it when response.hasUndone() -> it.answeredWith(response.getUndone());
            case BatchCall.Drop it when response.hasDropped() -> it.answeredWith(response.getDropped());
            case BatchCall.NoteFull it when response.hasNoted() -> it.answeredWith(response.getNoted());
            case BatchCall.Open it when response.hasOpened() -> it.answeredWith(response.getOpened());
            case BatchCall.ListHeld it
            when response.hasHeld() ->
                it.answeredWith(AlgebraCodec.decodeAll(response.getHeld().getBatchesList(), BatchCodec::decode));
            case BatchCall.CommitProgram it when response.hasCommitted() -> it.answeredWith(response.getCommitted());
            case BatchCall.FindReceipt it
            when response.hasReceipt() -> it.answeredWith(BatchCodec.decode(response.getReceipt()));
            case BatchCall.SpillProgram it
            when response.hasSpilled() -> it.answeredWith(SegmentCodec.decode(response.getSpilled()));
            case BatchCall.FetchSegments it
            when response.hasFetchedSegments() -> it.answeredWith(SegmentCodec.decode(response.getFetchedSegments()));
            case BatchCall.StoreSegments it
            when response.hasStoredSegments() ->
                it.answeredWith(StorageRequestCodec.notNegative("stored_segments", response.getStoredSegments()));
            case BatchCall<R> _ -> throw new MalformedException("it is of the wrong kind, " + response.getResultCase());
        };
    }

    private static ReplicateBatch encode(BatchCall.Replicate call) {
        ReplicateBatch.Builder message = ReplicateBatch.newBuilder()
                .addAllCommitted(Lists.transform(call.committed(), BatchCodec::encode))
                .addAllStable(Lists.transform(call.stable(), BatchCodec::encode))
                .setSyncs(call.syncs());
        if (call.batch() != null) {
            message.setBatch(BatchCodec.encode(call.batch()));
        }
        return message.build();
    }

    private static BatchCall.Replicate decode(ReplicateBatch call, long placement, long deadlineNanos)
            throws MalformedException {
        return new BatchCall.Replicate(
                placement,
                call.hasBatch() ? BatchCodec.decode(call.getBatch()) : null,
                AlgebraCodec.decodeAll(call.getCommittedList(), BatchCodec::decode),
                AlgebraCodec.decodeAll(call.getStableList(), BatchCodec::decode),
                call.getSyncs(),
                deadlineNanos);
    }

    private static ReplicatedBatch encode(BatchCall.Ack ack) {
        return ReplicatedBatch.newBuilder()
                .setFence(ack.fence())
                .addAllApplied(Lists.transform(ack.applied(), BatchCodec::encode))
                .addAllCatchingUp(StorageRequestCodec.numbers(ack.catchingUp()))
                .build();
    }

    private static BatchCall.Ack decode(ReplicatedBatch ack) throws MalformedException {
        return new BatchCall.Ack(
                ack.getFence(),
                AlgebraCodec.decodeAll(ack.getAppliedList(), BatchCodec::decode),
                StorageRequestCodec.partitions(ack.getCatchingUpList()));
    }

    private static TakenBatches encode(BatchCall.Work work) {
        return TakenBatches.newBuilder()
                .addAllSealed(Lists.transform(work.sealed(), BatchCodec::encode))
                .addAllStored(Lists.transform(work.stored(), BatchCodec::encode))
                .setFence(work.fence())
                .putAllToOpen(BatchCodec.byNumber(work.toOpen(), EpochCodec::encode))
                .build();
    }

    private static BatchCall.Work decode(TakenBatches work) throws MalformedException {
        return new BatchCall.Work(
                AlgebraCodec.decodeAll(work.getSealedList(), BatchCodec::decode),
                AlgebraCodec.decodeAll(work.getStoredList(), BatchCodec::decode),
                work.getFence(),
                BatchCodec.byPartition(work.getToOpenMap(), EpochCodec::decode));
    }

    private static FetchedBatch encode(Optional<CommandBatch> found) {
        FetchedBatch.Builder message = FetchedBatch.newBuilder();
        found.ifPresent(batch -> message.setBatch(BatchCodec.encode(batch)));
        return message.build();
    }

    private static Optional<CommandBatch> decode(FetchedBatch found) throws MalformedException {
        return found.hasBatch() ? Optional.of(BatchCodec.decode(found.getBatch())) : Optional.empty();
    }

    private static SealProgram encode(BatchCall.CommitProgram call) {
        return SealProgram.newBuilder()
                .setProgram(CommitCodec.encode(call.program()))
                .setHolder(call.holder())
                .setWrites(call.writes())
                .putAllEpochs(BatchCodec.byNumber(call.epochs(), EpochCodec::encode))
                .addAllReceipts(Lists.transform(call.receipts(), BatchCodec::encode))
                .build();
    }

    private static BatchCall.CommitProgram decode(SealProgram call, long placement, long deadlineNanos)
            throws MalformedException {
        return new BatchCall.CommitProgram(
                placement,
                call.getHolder(),
                CommitCodec.decode(call.getProgram()),
                StorageRequestCodec.notNegative("writes", call.getWrites()),
                BatchCodec.byPartition(call.getEpochsMap(), EpochCodec::decode),
                AlgebraCodec.decodeAll(call.getReceiptsList(), BatchCodec::decode),
                deadlineNanos);
    }

    private static FindReceipt encode(BatchCall.FindReceipt call) {
        return FindReceipt.newBuilder()
                .setPartition(call.partition().number())
                .setEpoch(EpochCodec.encode(call.epoch()))
                .setTicket(BatchCodec.encode(call.ticket()))
                .build();
    }

    private static BatchCall.FindReceipt decode(FindReceipt call, long placement, long deadlineNanos)
            throws MalformedException {
        return new BatchCall.FindReceipt(
                placement,
                StorageRequestCodec.partition(call.getPartition()),
                EpochCodec.decode(call.getEpoch()),
                BatchCodec.decode(call.getTicket()),
                deadlineNanos);
    }
}
