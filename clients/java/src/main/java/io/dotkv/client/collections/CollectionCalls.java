package io.dotkv.client.collections;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.dotkv.client.call.Consistency;
import io.dotkv.client.data.Codec;
import io.dotkv.client.data.Page;
import io.dotkv.client.internal.Call;
import io.dotkv.client.internal.Caller;
import io.dotkv.client.internal.Channels;
import io.dotkv.client.internal.KeySettings;
import io.dotkv.client.internal.Messages;
import io.dotkv.client.internal.Pages;
import io.dotkv.client.internal.Stages;
import io.dotkv.proto.collection.v1.AddRequest;
import io.dotkv.proto.collection.v1.AddResponse;
import io.dotkv.proto.collection.v1.CollectionServiceGrpc;
import io.dotkv.proto.collection.v1.DeleteRequest;
import io.dotkv.proto.collection.v1.DeleteResponse;
import io.dotkv.proto.collection.v1.DescribeRequest;
import io.dotkv.proto.collection.v1.DescribeResponse;
import io.dotkv.proto.collection.v1.Element;
import io.dotkv.proto.collection.v1.ExpireRequest;
import io.dotkv.proto.collection.v1.ExpireResponse;
import io.dotkv.proto.collection.v1.GetRequest;
import io.dotkv.proto.collection.v1.IncrementRequest;
import io.dotkv.proto.collection.v1.IncrementResponse;
import io.dotkv.proto.collection.v1.Kind;
import io.dotkv.proto.collection.v1.LoadRecordsRequest;
import io.dotkv.proto.collection.v1.LoadRecordsResponse;
import io.dotkv.proto.collection.v1.PopRequest;
import io.dotkv.proto.collection.v1.RankRequest;
import io.dotkv.proto.collection.v1.ReadRecordsRequest;
import io.dotkv.proto.collection.v1.RemoveRequest;
import io.dotkv.proto.collection.v1.RemoveResponse;
import io.dotkv.proto.collection.v1.ScanResponse;
import io.dotkv.proto.replication.v1.Form;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The rpcs on one key, in bytes. Immutable; any thread.
 *
 * @param requestId of all writes; empty for a new one each
 * @param isRetry whether the user repeats the write with that id
 */
record CollectionCalls(Caller caller, ByteString key, Consistency consistency, String requestId, boolean isRetry) {

    /** For writes. */
    io.dotkv.proto.replication.v1.Consistency level() {
        return Messages.of(consistency);
    }

    io.dotkv.proto.replication.v1.Consistency readLevel() {
        return Messages.ofReads(consistency);
    }

    CompletableFuture<AddResponse> add(Kind kind, Stream<Element.Builder> elements, boolean isFront) {
        AddRequest.Builder request = AddRequest.newBuilder()
                .setRawKey(key)
                .setKind(kind)
                .setFront(isFront)
                .setConsistency(level());
        elements.forEachOrdered(request::addElements);
        return write(
                CollectionServiceGrpc.getAddMethod(),
                id -> request.setRequestId(id).build());
    }

    <M> CompletableFuture<Integer> remove(Kind kind, Codec<M> codec, Collection<? extends M> members) {
        RemoveRequest.Builder request =
                RemoveRequest.newBuilder().setRawKey(key).setKind(kind).setConsistency(level());
        members.forEach(member -> request.addRawMembers(Messages.encode(codec, member)));
        return Stages.map(
                write(
                        CollectionServiceGrpc.getRemoveMethod(),
                        id -> request.setRequestId(id).build()),
                RemoveResponse::getRemoved);
    }

    CompletableFuture<IncrementResponse> increment(ByteString member, IncrementRequest.Builder amount) {
        return increment(amount.setRawMember(member));
    }

    CompletableFuture<IncrementResponse> increment(IncrementRequest.Builder amount) {
        amount.setRawKey(key).setConsistency(level());
        return write(
                CollectionServiceGrpc.getIncrementMethod(),
                id -> amount.setRequestId(id).build());
    }

    <E> CompletableFuture<List<E>> pop(Kind kind, int count, boolean isBack, Function<Element, E> decode) {
        if (count < 1) {
            throw new IllegalArgumentException("a pop takes at least 1 element, not " + count);
        }
        PopRequest.Builder request = PopRequest.newBuilder()
                .setRawKey(key)
                .setKind(kind)
                .setCount(count)
                .setBack(isBack)
                .setRequestId(KeySettings.requestId(requestId))
                .setForm(Form.RAW)
                .setConsistency(level());
        // A replica that has missed the first attempt would pop again, and hide that elements were lost.
        return Stages.map(
                once(CollectionServiceGrpc.getPopMethod(), request.build(), request.getRequestId()),
                answer -> answer.getElementsList().stream().map(decode).toList());
    }

    <M, T> CompletableFuture<T> get(
            Kind kind, Codec<M> codec, Collection<? extends M> members, Function<Stream<Element>, T> decode) {
        GetRequest.Builder request = GetRequest.newBuilder()
                .setRawKey(key)
                .setKind(kind)
                .setForm(Form.RAW)
                .setConsistency(readLevel())
                .setMaxAnswerBytes(Channels.MAX_ANSWER_BYTES);
        members.forEach(member -> request.addRawMembers(Messages.encode(codec, member)));
        return Stages.map(
                read(CollectionServiceGrpc.getGetMethod(), request.build()),
                answer -> decode.apply(answer.getElementsList().stream()));
    }

    CompletableFuture<OptionalLong> rank(ByteString member, boolean isReverse) {
        RankRequest request = RankRequest.newBuilder()
                .setRawKey(key)
                .setRawMember(member)
                .setReverse(isReverse)
                .setConsistency(readLevel())
                .build();
        return Stages.map(
                read(CollectionServiceGrpc.getRankMethod(), request),
                answer -> answer.hasRank() ? OptionalLong.of(answer.getRank()) : OptionalLong.empty());
    }

    CompletableFuture<ScanResponse> scan(Kind kind, ElementRange range) {
        return read(
                CollectionServiceGrpc.getScanMethod(),
                range.template.toBuilder()
                        .setRawKey(key)
                        .setKind(kind)
                        .setForm(Form.RAW)
                        .setConsistency(readLevel())
                        .build());
    }

    CompletableFuture<DescribeResponse> describe(Kind kind) {
        return read(
                CollectionServiceGrpc.getDescribeMethod(),
                DescribeRequest.newBuilder()
                        .setRawKey(key)
                        .setKind(kind)
                        .setConsistency(readLevel())
                        .build());
    }

    CompletableFuture<Boolean> expire(ExpireRequest.Builder time) {
        time.setRawKey(key).setConsistency(level());
        return Stages.map(
                write(
                        CollectionServiceGrpc.getExpireMethod(),
                        id -> time.setRequestId(id).build()),
                ExpireResponse::getChanged);
    }

    CompletableFuture<Page<StoredRecord>> records(Kind kind, String token) {
        ReadRecordsRequest request = ReadRecordsRequest.newBuilder()
                .setRawKey(key)
                .setKind(kind)
                .setPageToken(token)
                .setConsistency(readLevel())
                .build();
        return Stages.map(
                read(CollectionServiceGrpc.getReadRecordsMethod(), request),
                answer -> Pages.of(
                        answer.getRecordsList().stream()
                                .map(each -> new StoredRecord(
                                        Messages.bytes(each.getName()),
                                        Messages.bytes(each.getRank()),
                                        Messages.bytes(each.getValue())))
                                .toList(),
                        answer.getNextPageToken()));
    }

    CompletableFuture<Integer> load(Kind kind, List<StoredRecord> records) {
        LoadRecordsRequest.Builder request =
                LoadRecordsRequest.newBuilder().setRawKey(key).setKind(kind).setConsistency(level());
        records.forEach(each -> request.addRecordsBuilder()
                .setName(Messages.of(each.name()))
                .setRank(Messages.of(each.rank()))
                .setValue(Messages.of(each.value())));
        return Stages.map(
                write(
                        CollectionServiceGrpc.getLoadRecordsMethod(),
                        id -> request.setRequestId(id).build()),
                unused -> request.getRecordsCount());
    }

    CompletableFuture<Integer> loadPart(int offset, ByteString part) {
        LoadRecordsRequest.Builder request = LoadRecordsRequest.newBuilder()
                .setRawKey(key)
                .setKind(Kind.STRING)
                .setConsistency(level());
        request.getStringPartBuilder().setOffset(offset).setValue(part);
        return Stages.map(
                write(
                        CollectionServiceGrpc.getLoadRecordsMethod(),
                        id -> request.setRequestId(id).build()),
                LoadRecordsResponse::getStringBytes);
    }

    CompletableFuture<Boolean> delete() {
        DeleteRequest.Builder request =
                DeleteRequest.newBuilder().setRawKey(key).setConsistency(level());
        return Stages.map(
                write(
                        CollectionServiceGrpc.getDeleteMethod(),
                        id -> request.setRequestId(id).build()),
                DeleteResponse::getDeleted);
    }

    /** A write that is not repeated after an unknown outcome. */
    <Q extends Message, R> CompletableFuture<R> once(MethodDescriptor<Q, R> method, Q request, String id) {
        return caller.call(new Call<>(method, request, Call.Effect.UNREPEATABLE, id, key, Duration.ZERO, false, false)
                .retry(isRetry));
    }

    <Q extends Message, R> CompletableFuture<R> read(MethodDescriptor<Q, R> method, Q request) {
        return caller.call(Call.read(method, request).about(key));
    }

    <Q extends Message, R> CompletableFuture<R> write(MethodDescriptor<Q, R> method, Function<String, Q> withId) {
        String id = KeySettings.requestId(requestId);
        return caller.call(Call.write(method, withId.apply(id), id).about(key).retry(isRetry));
    }
}
