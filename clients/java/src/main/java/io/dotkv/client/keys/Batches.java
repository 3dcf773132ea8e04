package io.dotkv.client.keys;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.dotkv.client.call.DotKvException;
import io.dotkv.client.call.NotAppliedException;
import io.dotkv.client.call.RefusedException;
import io.dotkv.client.data.Codec;
import io.dotkv.client.internal.AsyncLoop;
import io.dotkv.client.internal.BatchCall;
import io.dotkv.client.internal.BatchCall.Answer;
import io.dotkv.client.internal.BatchCall.End;
import io.dotkv.client.internal.BatchCall.Method;
import io.dotkv.client.internal.Call;
import io.dotkv.client.internal.Caller;
import io.dotkv.client.internal.Channels;
import io.dotkv.client.internal.Stages;
import io.dotkv.proto.replication.v1.DeleteManyRequest;
import io.dotkv.proto.replication.v1.DeleteManyResponse;
import io.dotkv.proto.replication.v1.DeleteRequest;
import io.dotkv.proto.replication.v1.DeleteResponse;
import io.dotkv.proto.replication.v1.Failure;
import io.dotkv.proto.replication.v1.GetManyRequest;
import io.dotkv.proto.replication.v1.GetManyResponse;
import io.dotkv.proto.replication.v1.GetRequest;
import io.dotkv.proto.replication.v1.GetResponse;
import io.dotkv.proto.replication.v1.PutManyRequest;
import io.dotkv.proto.replication.v1.PutManyResponse;
import io.dotkv.proto.replication.v1.PutRequest;
import io.dotkv.proto.replication.v1.PutResponse;
import io.dotkv.proto.replication.v1.ReplicationServiceGrpc;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;

/** Sends the operations on many keys, batch after batch. All are encoded before the first is sent. */
record Batches<K, V>(Caller caller, KeyRequests<K, V> requests) {
    private static final int MAX_KEYS = 1000;

    /** A batch takes no further key once it has this size. */
    private static final int FULL_BYTES = 2 << 20;

    private static final Method<GetRequest, GetResponse, GetManyResponse> GET = new Method<>(
            gets -> Call.read(
                    ReplicationServiceGrpc.getGetManyMethod(),
                    GetManyRequest.newBuilder()
                            .addAllGets(gets)
                            .setMaxAnswerBytes(Channels.MAX_ANSWER_BYTES)
                            .build()),
            all -> all.getResultsList().stream()
                    .map(one -> answer(one.hasGet(), one.getGet(), one.getFailure()))
                    .toList());

    private static final Method<PutRequest, PutResponse, PutManyResponse> PUT = new Method<>(
            puts -> Call.write(
                    ReplicationServiceGrpc.getPutManyMethod(),
                    PutManyRequest.newBuilder().addAllPuts(puts).build(),
                    ""),
            all -> all.getResultsList().stream()
                    .map(one -> answer(one.hasPut(), one.getPut(), one.getFailure()))
                    .toList());

    private static final Method<DeleteRequest, DeleteResponse, DeleteManyResponse> DELETE = new Method<>(
            deletes -> Call.write(
                    ReplicationServiceGrpc.getDeleteManyMethod(),
                    DeleteManyRequest.newBuilder().addAllDeletes(deletes).build(),
                    ""),
            all -> all.getResultsList().stream()
                    .map(one -> answer(one.hasDelete(), one.getDelete(), one.getFailure()))
                    .toList());

    private static <R> Answer<R> answer(boolean isDone, R response, Failure failure) {
        return new Answer<>(isDone ? Optional.of(response) : Optional.empty(), failure);
    }

    CompletableFuture<List<KeyResult<K, GetResult<V>>>> get(List<K> keys, Function<? super K, GetOptions> options) {
        List<Call<GetRequest, GetResponse>> gets = keys.stream()
                .map(key -> requests.get(bytes(key), options.apply(key)))
                .toList();
        return Stages.map(
                send(GET, gets, GetResponse::getContext),
                ends -> results(keys, ends, answer -> KeyAnswers.get(answer, values())));
    }

    CompletableFuture<List<KeyResult<K, PutResult<V>>>> put(
            Map<? extends K, ? extends V> values, Function<? super K, PutOptions> options) {
        List<K> keys = new ArrayList<>();
        List<Call<PutRequest, PutResponse>> puts = new ArrayList<>();
        values.forEach((key, value) -> {
            keys.add(key);
            puts.add(requests.put(bytes(key), value, options.apply(key)));
        });
        return Stages.map(
                send(PUT, puts, PutResponse::getContext),
                ends -> results(keys, ends, answer -> KeyAnswers.put(answer, values())));
    }

    CompletableFuture<List<KeyResult<K, DeleteResult>>> delete(
            List<K> keys, Function<? super K, DeleteOptions> options) {
        List<Call<DeleteRequest, DeleteResponse>> deletes = keys.stream()
                .map(key -> requests.delete(bytes(key), options.apply(key)))
                .toList();
        return Stages.map(
                send(DELETE, deletes, DeleteResponse::getContext), ends -> results(keys, ends, KeyAnswers::delete));
    }

    private ByteString bytes(K key) {
        return requests.settings().key(key);
    }

    private Codec<V> values() {
        return requests.settings().values();
    }

    private <Q extends Message, R, A> CompletableFuture<List<End<R>>> send(
            Method<Q, R, A> method, List<Call<Q, R>> all, Function<R, String> context) {
        List<End<R>> ends = new ArrayList<>();
        return AsyncLoop.repeat(
                () -> {
                    List<Call<Q, R>> batch = firstBatch(all.subList(ends.size(), all.size()));
                    if (batch.isEmpty()) {
                        return CompletableFuture.completedFuture(false);
                    }
                    return Stages.map(BatchCall.send(caller, method, batch), some -> {
                        for (int at = 0; at < batch.size(); at++) {
                            remember(batch.get(at), some.get(at), context);
                        }
                        ends.addAll(some);
                        outage(some)
                                .ifPresent(why -> all.subList(ends.size(), all.size())
                                        .forEach(call -> ends.add(unsent(call, why))));
                        return true;
                    });
                },
                () -> ends);
    }

    private static <C extends Call<?, ?>> List<C> firstBatch(List<C> calls) {
        int count = 0;
        for (long bytes = 0; count < Math.min(calls.size(), MAX_KEYS) && bytes < FULL_BYTES; count++) {
            bytes += calls.get(count).request().getSerializedSize();
        }
        return calls.subList(0, count);
    }

    private <R> void remember(Call<?, R> call, End<R> end, Function<R, String> context) {
        ByteString key = Objects.requireNonNull(call.key());
        end.response().ifPresent(response -> requests.session().answered(key, context.apply(response)));
        if (call.effect() == Call.Effect.READ) {
            end.failure().ifPresent(failure -> requests.session().getFailed(key, failure));
        }
    }

    /** The first failure of a batch of which no key has succeeded or was refused. */
    private static <R> Optional<DotKvException> outage(List<End<R>> ends) {
        boolean isAvailable = ends.stream()
                .anyMatch(end ->
                        end.failure().map(RefusedException.class::isInstance).orElse(true));
        return isAvailable ? Optional.empty() : ends.get(0).failure();
    }

    private static <R> End<R> unsent(Call<?, R> call, DotKvException why) {
        String sentence = "it was not sent, because all keys of an earlier batch failed: " + why.getMessage();
        return new End<>(
                Optional.empty(),
                Optional.of(call.told(new NotAppliedException(sentence, why.code(), "NOT_SENT", null))));
    }

    private <R, T> List<KeyResult<K, T>> results(List<K> keys, List<End<R>> ends, Function<R, T> decode) {
        return IntStream.range(0, keys.size())
                .mapToObj(at -> result(keys.get(at), ends.get(at), decode))
                .toList();
    }

    private <R, T> KeyResult<K, T> result(K key, End<R> end, Function<R, T> decode) {
        return end.response().isPresent()
                ? KeyResult.done(key, () -> decode.apply(end.response().orElseThrow()))
                : KeyResult.failed(key, end.failure().orElseThrow());
    }
}
