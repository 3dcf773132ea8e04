package io.dotkv.client.strict;

import com.google.protobuf.Message;
import io.dotkv.client.data.Codec;
import io.dotkv.client.data.Page;
import io.dotkv.client.data.StrictEntry;
import io.dotkv.client.internal.Call;
import io.dotkv.client.internal.Caller;
import io.dotkv.client.internal.Pages;
import io.dotkv.client.internal.Stages;
import io.dotkv.client.internal.StrictEntries;
import io.dotkv.client.internal.StrictRows;
import io.dotkv.client.internal.Times;
import io.dotkv.proto.strict.v1.BatchRequest;
import io.dotkv.proto.strict.v1.BatchResponse;
import io.dotkv.proto.strict.v1.DeleteRequest;
import io.dotkv.proto.strict.v1.Entry;
import io.dotkv.proto.strict.v1.ExpireRequest;
import io.dotkv.proto.strict.v1.GetRequest;
import io.dotkv.proto.strict.v1.IncrementRequest;
import io.dotkv.proto.strict.v1.NextResponse;
import io.dotkv.proto.strict.v1.PutRequest;
import io.dotkv.proto.strict.v1.Result;
import io.dotkv.proto.strict.v1.ScanRequest;
import io.dotkv.proto.strict.v1.StrictServiceGrpc;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * {@link Strict} with stages in place of blocking. They complete on the client's I/O thread. Any thread.
 *
 * @param <V> the type of values
 */
public final class AsyncStrict<V> {
    /** Retries must end while the nodes remember the request id. */
    private static final Duration LONGEST_WRITE = Duration.ofSeconds(55);

    private final Caller caller;
    private final Caller writer;
    private final Codec<V> values;

    AsyncStrict(Caller caller, Codec<V> values) {
        this.caller = caller;
        this.writer = caller.timeout().compareTo(LONGEST_WRITE) > 0 ? caller.withTimeout(LONGEST_WRITE) : caller;
        this.values = values;
    }

    /** See {@link Strict#get}. */
    public CompletionStage<Optional<StrictEntry<V>>> get(String key) {
        GetRequest request =
                GetRequest.newBuilder().setKeyBytes(StrictRows.name(key)).build();
        return Stages.map(
                caller.call(Call.read(StrictServiceGrpc.getGetMethod(), request).about(StrictRows.ofKey(key))),
                answer -> StrictEntries.decode(answer.getEntry(), values));
    }

    public CompletionStage<StrictResult<V>> put(String key, V value) {
        return put(key, value, StrictOptions.DEFAULT);
    }

    /** See {@link Strict#put(String, Object, StrictOptions)}. */
    public CompletionStage<StrictResult<V>> put(String key, V value, StrictOptions options) {
        PutRequest request = options.named().put(key, values.encode(value));
        return Stages.map(
                write(StrictServiceGrpc.getPutMethod(), request, request.getRequestId(), key),
                answer -> result(answer.getResult(), answer.getVersion(), OptionalLong.empty(), answer.getCurrent()));
    }

    public CompletionStage<StrictResult<V>> delete(String key) {
        return delete(key, StrictOptions.DEFAULT);
    }

    /** See {@link Strict#delete(String, StrictOptions)}. */
    public CompletionStage<StrictResult<V>> delete(String key, StrictOptions options) {
        DeleteRequest request = options.named().delete(key);
        return Stages.map(
                write(StrictServiceGrpc.getDeleteMethod(), request, request.getRequestId(), key),
                answer -> result(answer.getResult(), answer.getVersion(), OptionalLong.empty(), answer.getCurrent()));
    }

    public CompletionStage<StrictResult<V>> increment(String key, long amount) {
        return increment(key, amount, StrictOptions.DEFAULT);
    }

    /** See {@link Strict#increment(String, long, StrictOptions)}. */
    public CompletionStage<StrictResult<V>> increment(String key, long amount, StrictOptions options) {
        IncrementRequest request = options.named().increment(key, amount);
        return Stages.map(
                write(StrictServiceGrpc.getIncrementMethod(), request, request.getRequestId(), key),
                answer -> result(
                        answer.getResult(),
                        answer.getVersion(),
                        answer.hasNumber() ? OptionalLong.of(answer.getNumber()) : OptionalLong.empty(),
                        answer.getCurrent()));
    }

    /** See {@link Strict#expire}. */
    public CompletionStage<StrictResult<V>> expire(String key, Duration ttl) {
        return expire(StrictBatch.expiry(key).setTtl(Times.message(ttl)));
    }

    /** See {@link Strict#persist}. */
    public CompletionStage<StrictResult<V>> persist(String key) {
        return expire(StrictBatch.expiry(key));
    }

    private CompletionStage<StrictResult<V>> expire(ExpireRequest.Builder expiry) {
        ExpireRequest request = expiry.setRequestId(Call.newRequestId()).build();
        return Stages.map(
                write(StrictServiceGrpc.getExpireMethod(), request, request.getRequestId(), request.getKey()),
                answer -> result(answer.getResult(), answer.getVersion(), OptionalLong.empty(), answer.getCurrent()));
    }

    /** See {@link Strict#batch}. The operations are collected on the calling thread. */
    public CompletionStage<StrictBatchResult<V>> batch(Consumer<? super StrictBatch<V>> operations) {
        StrictBatch<V> batch = new StrictBatch<>(values);
        operations.accept(batch);
        BatchRequest request = batch.request();
        return Stages.map(
                write(StrictServiceGrpc.getBatchMethod(), request, request.getRequestId(), batch.key()), this::result);
    }

    /** See {@link Strict#update}. */
    public CompletionStage<V> update(String key, Function<? super Optional<V>, ? extends V> change) {
        return new CompareAndSetLoop<V>(this, caller, key, change).start();
    }

    public CompletionStage<Long> next(String sequence) {
        return next(sequence, SequenceOptions.DEFAULT);
    }

    /** See {@link Strict#next(String, SequenceOptions)}. */
    public CompletionStage<Long> next(String sequence, SequenceOptions options) {
        return Stages.map(
                caller.call(Call.read(StrictServiceGrpc.getNextMethod(), options.request(sequence))
                        .about(StrictRows.ofSequence(sequence))),
                NextResponse::getFirst);
    }

    /** See {@link Strict#page}. */
    public CompletionStage<Page<StrictEntry<V>>> page(StrictScan scan) {
        return page(scan.request(false), entries -> StrictEntries.decode(entries, values));
    }

    /** See {@link Strict#keyPage}. */
    public CompletionStage<Page<String>> keyPage(StrictScan scan) {
        return page(
                scan.request(true),
                entries -> entries.stream().map(Entry::getKey).toList());
    }

    private <T> CompletionStage<Page<T>> page(ScanRequest request, Function<List<Entry>, List<T>> items) {
        return Stages.map(
                caller.call(Call.read(StrictServiceGrpc.getScanMethod(), request)),
                page -> Pages.of(items.apply(page.getEntriesList()), page.getNextPageToken()));
    }

    private <Q extends Message, R> CompletableFuture<R> write(
            MethodDescriptor<Q, R> method, Q request, String requestId, String key) {
        return writer.call(Call.write(method, request, requestId).about(StrictRows.ofKey(key)));
    }

    private StrictResult<V> result(Result result, long version, OptionalLong number, Entry current) {
        return new StrictResult<>(StrictVerdict.of(result), version, number, StrictEntries.decode(current, values));
    }

    private StrictBatchResult<V> result(BatchResponse answer) {
        Map<String, Optional<StrictEntry<V>>> current = new LinkedHashMap<>();
        answer.getCurrentList().forEach(entry -> current.put(entry.getKey(), StrictEntries.decode(entry, values)));
        return new StrictBatchResult<>(
                StrictVerdict.of(answer.getResult()),
                answer.getVersion(),
                List.copyOf(answer.getNumbersList()),
                Collections.unmodifiableMap(current));
    }
}
