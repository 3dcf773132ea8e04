package io.dotkv.client.types;

import com.google.protobuf.ByteString;
import io.dotkv.client.call.Consistency;
import io.dotkv.client.internal.Call;
import io.dotkv.client.internal.Caller;
import io.dotkv.client.internal.Channels;
import io.dotkv.client.internal.ContentMessages;
import io.dotkv.client.internal.KeySettings;
import io.dotkv.client.internal.Stages;
import io.dotkv.client.internal.Times;
import io.dotkv.proto.replication.v1.CombineSetsRequest;
import io.dotkv.proto.replication.v1.FieldChange;
import io.dotkv.proto.replication.v1.ReplicationServiceGrpc;
import io.dotkv.proto.replication.v1.UpdateRequest;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The calls of {@link Types}, without blocking. Immutable; any thread.
 *
 * <p>A stage fails with what the blocking call throws, but arguments that a codec refuses are thrown at once. Stages
 * complete on the client's I/O thread, which must not be blocked. Calls in flight have no order, also on one key.
 *
 * @param <K> the type of keys
 * @param <V> the type of values
 */
public final class AsyncTypes<K, V> {
    private final Caller caller;
    private final KeySettings<K, V> settings;

    AsyncTypes(Caller caller, KeySettings<K, V> settings) {
        this.caller = caller;
        this.settings = settings;
    }

    /** As {@link Types#withConsistency}. */
    public AsyncTypes<K, V> withConsistency(Consistency level) {
        return new AsyncTypes<>(caller, settings.withConsistency(level));
    }

    /** As {@link Types#withSloppyQuorum}. */
    public AsyncTypes<K, V> withSloppyQuorum(boolean isSloppy) {
        return new AsyncTypes<>(caller, settings.withSloppy(isSloppy));
    }

    /** As {@link Types#add(Object, long)}. */
    public CompletionStage<UpdateResult> add(K key, long amount) {
        return update(key, change -> change.counter().add(amount));
    }

    /** As {@link Types#counter(Object)}. */
    public CompletionStage<Long> counter(K key) {
        return content(key, content -> content.getCounter().getValue());
    }

    /** As {@link Types#addElement(Object, Object)}. */
    public CompletionStage<UpdateResult> addElement(K key, V element) {
        return update(key, change -> change.set().add(element));
    }

    /** As {@link Types#removeElement(Object, Object)}. */
    public CompletionStage<UpdateResult> removeElement(K key, V element) {
        return update(key, change -> change.set().remove(element));
    }

    /** As {@link Types#elements(Object)}. */
    public CompletionStage<Set<V>> elements(K key) {
        return content(key, content -> ContentMessages.decode(content.getSet(), settings.values()));
    }

    /** As {@link Types#update(Object, Consumer)}. */
    public CompletionStage<UpdateResult> update(K key, Consumer<? super Change<V>> changes) {
        return update(key, changes, UpdateOptions.DEFAULT);
    }

    /** As {@link Types#update(Object, Consumer, UpdateOptions)}. */
    public CompletionStage<UpdateResult> update(K key, Consumer<? super Change<V>> changes, UpdateOptions options) {
        FieldChange.Builder change = FieldChange.newBuilder();
        changes.accept(new Change<>(() -> change, settings.values()));
        ByteString bytes = settings.key(key);
        UpdateRequest.Builder request = options.template.toBuilder()
                .setRawKey(bytes)
                .setConsistency(settings.level())
                .setRequestId(KeySettings.requestId(options.template.getRequestId()));
        settings.sloppy().ifPresent(request::setSloppy);
        copy(change, request);
        return Stages.map(
                caller.call(
                        Call.write(ReplicationServiceGrpc.getUpdateMethod(), request.build(), request.getRequestId())
                                .about(bytes)
                                .retry(options.template.getRetry())),
                answer -> new UpdateResult(
                        List.copyOf(answer.getAcknowledgedByList()),
                        List.copyOf(answer.getFallbacksList()),
                        answer.getRequestId()));
    }

    /** As {@link Types#read(Object)}. */
    public CompletionStage<ReadResult<V>> read(K key) {
        return Stages.map(
                caller.call(settings.read(settings.key(key))),
                answer -> new ReadResult<>(
                        ContentMessages.decode(answer.getContent(), settings.values()),
                        List.copyOf(answer.getAnsweredByList())));
    }

    /** As {@link Types#readPage}. */
    public CompletionStage<ContentPage<V>> readPage(K key, Optional<String> after) {
        return Stages.map(
                caller.call(settings.readPage(settings.key(key), after.orElse(""))),
                answer -> new ContentPage<>(
                        ContentMessages.decode(answer.getContent(), settings.values()),
                        answer.hasExpiresAt() ? Optional.of(Times.instant(answer.getExpiresAt())) : Optional.empty(),
                        Optional.of(answer.getNextPageToken()).filter(token -> !token.isEmpty())));
    }

    /** As {@link Types#combine(SetOperation, List)}. */
    public CompletionStage<Set<V>> combine(SetOperation operation, List<? extends K> keys) {
        return combineSets(
                operation,
                keys.stream().map(key -> new SetOperand<K>(key, false)).toList());
    }

    /** As {@link Types#combineSets(SetOperation, List)}. */
    public CompletionStage<Set<V>> combineSets(SetOperation operation, List<SetOperand<K>> sets) {
        CombineSetsRequest.Builder request = CombineSetsRequest.newBuilder()
                .setOperation(io.dotkv.proto.replication.v1.SetOperation.valueOf(operation.name()))
                .setConsistency(settings.readLevel())
                .setMaxAnswerBytes(Channels.MAX_ANSWER_BYTES);
        sets.forEach(set ->
                request.addSetsBuilder().setRawKey(settings.key(set.key())).setRemoveWins(set.removeWins()));
        return Stages.map(
                caller.call(Call.read(ReplicationServiceGrpc.getCombineSetsMethod(), request.build())),
                answer -> ContentMessages.decode(answer.getSet(), settings.values()));
    }

    /** Decodes one part only, so that the codec need not fit the others. */
    private <T> CompletionStage<T> content(K key, Function<io.dotkv.proto.replication.v1.Content, T> part) {
        return Stages.map(caller.call(settings.read(settings.key(key))), answer -> part.apply(answer.getContent()));
    }

    private static void copy(FieldChange.Builder change, UpdateRequest.Builder request) {
        if (change.hasRegister()) {
            throw new IllegalArgumentException("the register of a key is its plain value: write it with keys().put");
        }
        if (change.hasCounter()) {
            request.setCounter(change.getCounter());
        }
        if (change.hasSet()) {
            request.setSet(change.getSet());
        }
        if (change.hasRemoveWinsSet()) {
            request.setRemoveWinsSet(change.getRemoveWinsSet());
        }
        if (change.hasFlag()) {
            request.setFlag(change.getFlag());
        }
        if (change.hasDisableWinsFlag()) {
            request.setDisableWinsFlag(change.getDisableWinsFlag());
        }
        if (change.hasLastWrite()) {
            request.setLastWrite(change.getLastWrite());
        }
        if (change.hasMap()) {
            request.setMap(change.getMap());
        }
    }
}
