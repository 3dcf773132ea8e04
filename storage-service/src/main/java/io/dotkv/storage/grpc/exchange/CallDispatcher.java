package io.dotkv.storage.grpc.exchange;

import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.kernel.trace.Span;
import io.dotkv.kernel.trace.TraceContext;
import io.dotkv.kernel.trace.Tracer;
import io.dotkv.proto.storage.v1.Call;
import io.dotkv.proto.storage.v1.ExecuteRequest;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.Storage;
import io.dotkv.storage.grpc.codec.BatchCallCodec;
import io.dotkv.storage.grpc.codec.CommandCodec;
import io.dotkv.storage.grpc.codec.HomeCallCodec;
import io.dotkv.storage.grpc.codec.PaxosCodec;
import io.dotkv.storage.grpc.codec.StorageRequestCodec;
import io.dotkv.storage.grpc.codec.TimeLimits;
import io.dotkv.storage.grpc.packed.HeldValues;
import io.dotkv.storage.grpc.packed.PackedCall;
import io.dotkv.storage.grpc.packed.PackedCodec;
import io.dotkv.storage.grpc.packed.PackedRecord;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/** Decodes the calls of one stream and gives them to the storage. Even a malformed call gets a final answer. */
final class CallDispatcher {
    /**
     * A mutation that was delayed in transit for longer than this is not begun. Its sender may have cancelled it
     * meanwhile, in a message that has not been read yet.
     */
    private static final long LATE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final ExchangeHandler stream;
    private final Storage storage;
    private final Tracer tracer;
    private final TimeLimits limits;
    private final Map<Long, ExchangeReply.OfMutation> mutations = new ConcurrentHashMap<>();

    CallDispatcher(ExchangeHandler stream, Storage storage, Tracer tracer, TimeLimits limits) {
        this.stream = stream;
        this.storage = storage;
        this.tracer = tracer;
        this.limits = limits;
    }

    /**
     * @param now the time at which the call would have arrived, had it been as fast as the fastest messages of this
     *     stream. The timeout counts from then, so a delay in transit does not extend it
     */
    void begin(PackedRecord call, long now) {
        ExchangeReply answer = new ExchangeReply(stream, call.id(), call.sizeBytes(), Span.NONE);
        try {
            switch (PackedCodec.decodeCall(call, limits, now)) {
                case PackedCall.OfRead(Requests.Read read, HeldValues held) ->
                    storage.call(read).whenComplete((outcome, failure) -> answer.ofPackedRead(held, outcome, failure));
                case PackedCall.OfApply(Requests.Apply apply) ->
                    storage.call(apply).whenComplete(answer::ofPackedApply);
            }
        } catch (MalformedException e) {
            answer.malformed(e);
        } catch (RuntimeException e) {
            answer.failed(e);
        }
    }

    /**
     * @param now the time of arrival less {@code lateNanos}. The timeout counts from then
     * @param lateNanos how much longer the call was in transit than the fastest messages of this stream
     */
    void begin(Call call, long now, long lateNanos) {
        Span span = call.getTraceparent().isEmpty()
                ? Span.NONE
                : tracer.resume(
                        "serve " + call.getRequestCase().name().toLowerCase(Locale.ROOT),
                        new TraceContext(call.getTraceparent(), call.getTracestate()));
        ExchangeReply answer = new ExchangeReply(stream, call.getId(), call.getSerializedSize(), span);
        if (lateNanos > Requests.Execute.LATE_NANOS
                && (call.hasExecute() || call.hasHome() || call.getBatch().hasSealProgram())) {
            answer.late(lateNanos);
            return;
        }
        try (var _ = span.enter()) {
            switch (call.getRequestCase()) {
                case READ ->
                    storage.call(StorageRequestCodec.decode(
                                    call.getRead(),
                                    limits.deadline(call.getRead().getTimeoutMicros(), now)))
                            .whenComplete(answer::ofRead);
                case APPLY ->
                    storage.call(StorageRequestCodec.decode(
                                    call.getApply(),
                                    limits.deadline(call.getApply().getTimeoutMicros(), now)))
                            .whenComplete(answer::ofApply);
                case APPLY_ALL ->
                    storage.call(StorageRequestCodec.decode(
                                    call.getApplyAll(),
                                    limits.deadline(call.getApplyAll().getTimeoutMicros(), now)))
                            .whenComplete(answer::ofApply);
                case PAXOS ->
                    storage.call(new Requests.Paxos(PaxosCodec.decode(
                                    call.getPaxos(),
                                    limits.deadline(call.getPaxos().getTimeoutMicros(), now))))
                            .whenComplete(answer::ofPaxos);
                case EXECUTE ->
                    execute(call.getExecute(), limits.deadline(call.getExecute().getTimeoutMicros(), now), answer);
                case HOME ->
                    HomeCallCodec.decode(
                                    call.getHome(),
                                    limits.deadline(call.getHome().getTimeoutMicros(), now))
                            .runAt(storage)
                            .whenComplete(answer::ofHome);
                case BATCH ->
                    BatchCallCodec.decode(
                                    call.getBatch(),
                                    limits.deadline(call.getBatch().getTimeoutMicros(), now))
                            .runAt(storage)
                            .whenComplete(answer::ofBatch);
                case MUTATE -> {
                    Requests.Mutate mutation = StorageRequestCodec.decode(
                            call.getMutate(), limits.deadline(call.getMutate().getTimeoutMicros(), now));
                    long id = call.getId();
                    ExchangeReply.OfMutation listener = answer.ofMutation(mutation, () -> mutations.remove(id));
                    if (lateNanos > LATE_NANOS) {
                        answer.late(lateNanos);
                    } else {
                        mutations.put(id, listener);
                        storage.mutate(mutation, listener);
                    }
                }
                case REQUEST_NOT_SET -> throw new MalformedException("a call is a read, a mutation or an apply");
            }
        } catch (MalformedException e) {
            answer.malformed(e);
        } catch (RuntimeException e) {
            answer.failed(e);
        }
    }

    private void execute(ExecuteRequest request, long deadlineNanos, ExchangeReply answer) throws MalformedException {
        Requests.Execute execute = CommandCodec.decode(request, deadlineNanos);
        storage.call(execute).whenComplete((outcome, failure) -> answer.ofCommands(execute, outcome, failure));
    }

    /** Notes that nobody waits for this mutation any more. */
    void giveUp(long id) {
        ExchangeReply.OfMutation mutation = mutations.get(id);
        if (mutation != null) {
            mutation.giveUp();
        }
    }

    void giveUpAll() {
        mutations.values().forEach(ExchangeReply.OfMutation::giveUp);
    }
}
