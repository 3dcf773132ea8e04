package io.dotkv.simulation.machine;

import io.dotkv.commands.Command;
import io.dotkv.commands.LatchRequest;
import io.dotkv.kernel.NodeIdentity;
import io.dotkv.kernel.Row;
import io.dotkv.simulation.history.TraceText;
import io.dotkv.storage.api.BatchCall;
import io.dotkv.storage.api.Confirmation;
import io.dotkv.storage.api.Execution;
import io.dotkv.storage.api.HomeCall;
import io.dotkv.storage.api.MutationListener;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.PullMessage;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.StampedWrite;
import io.dotkv.storage.api.Storage;
import io.dotkv.storage.api.StorageCall;
import io.dotkv.storage.api.strict.PaxosCall;
import io.dotkv.storage.api.strict.PaxosReply;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The storage of another node, over a {@link ReconnectingLine}. A call without an answer ends as with the gRPC client:
 * it is refused if nothing was sent, and its outcome is unknown otherwise.
 *
 * <p>Deadlines are sent as the time that is left, since every machine has a clock of its own.
 */
final class SimulatedStorage implements Storage {
    private static final long CALL_NANOS = 10_000_000_000L;

    private final NodeProcess client;
    private final ReconnectingLine line;

    /** Begins to connect. */
    SimulatedStorage(NodeNetwork network, NodeProcess client, NodeIdentity meant, String address) {
        this.client = client;
        this.line = new ReconnectingLine(network, client, meant, address);
    }

    @Override
    public <R> CompletionStage<Outcome<R>> call(StorageCall<R> call) {
        return switch (call) {
            case Requests.Read it ->
                send(
                        "read " + TraceText.of(it.key()),
                        it,
                        there -> new Requests.Read(
                                it.placement(), it.key(), there, Row.EMPTY, it.isLocal(), it.mayBeStale()));
            case Requests.Apply it ->
                send(
                        "apply " + TraceText.of(it.delta()),
                        it,
                        there -> new Requests.Apply(it.placement(), it.delta(), it.requestId(), there, it.epoch()));
            case Requests.ApplyAll it ->
                send(
                        "apply "
                                + it.writes().all().stream()
                                        .map(write -> TraceText.of(write.delta()))
                                        .toList(),
                        it,
                        there -> new Requests.ApplyAll(it.placement(), it.writes(), there, it.epoch()));
            case Requests.Paxos it -> it.answeredBy(paxos(it.call()));
            case Requests.Execute it -> it.answeredBy(execute(it));
            case HomeCall.Commit it ->
                it.answeredBy(unlessLate(
                        "commit",
                        it,
                        there -> new HomeCall.Commit(
                                it.placement(), it.holder(), it.program(), it.writes(), it.holdsBack(), there)));
            // The storage answers the other calls to a home without checking their deadline, so that deadline need not
            // be converted to the storage's clock.
            case HomeCall.FindFewKeys it ->
                it.answeredBy(unlessLate(
                        "FindFewKeys",
                        it,
                        there -> new HomeCall.FindFewKeys(
                                it.placement(), it.databases(), it.partitions(), it.isLocal(), there)));
            case BatchCall.CommitProgram it ->
                it.answeredBy(unlessLate(
                        "CommitProgram",
                        it,
                        there -> new BatchCall.CommitProgram(
                                it.placement(),
                                it.holder(),
                                it.program(),
                                it.writes(),
                                it.epochs(),
                                it.receipts(),
                                there)));
            case BatchCall.FindReceipt it ->
                send(
                        "FindReceipt",
                        it,
                        there -> new BatchCall.FindReceipt(
                                it.placement(), it.partition(), it.epoch(), it.ticket(), there));
            case BatchCall<R> it -> send(it.getClass().getSimpleName(), it.deadlineNanos(), _ -> it);
            case HomeCall<R> it -> unlessLate(it.getClass().getSimpleName(), it, _ -> it);
            case Requests.Scan it ->
                send(
                        "scan",
                        it,
                        there -> new Requests.Scan(
                                it.placement(),
                                it.after(),
                                it.prefix(),
                                it.limit(),
                                it.partitions(),
                                there,
                                it.range(),
                                it.isLocal(),
                                it.mode(),
                                it.mayBeStale()));
            case Requests.Digest it ->
                send(
                        "digest",
                        it,
                        there -> new Requests.Digest(
                                it.placement(),
                                it.partition(),
                                it.common(),
                                it.after(),
                                it.ends(),
                                it.rowsPerRange(),
                                it.liveAtMillis(),
                                there));
            case Requests.FindWrite it ->
                send(
                        "find write " + it.requestId(),
                        it,
                        there -> new Requests.FindWrite(it.placement(), it.key(), it.requestId(), there));
            case Requests.Mend it ->
                send(
                        "mend " + TraceText.of(it.key()),
                        it,
                        there -> new Requests.Mend(it.placement(), it.key(), it.row(), it.acceptsLoss(), there));
            case Requests.KeepHint it ->
                send(
                        "keep for node " + it.node() + " " + TraceText.of(it.delta()),
                        it,
                        there -> new Requests.KeepHint(
                                it.registration(), it.node(), it.delta(), it.requestId(), there, it.placement()));
            case Requests.Assume _ -> send("assume", call);
            case Requests.DueGroups _ -> send("due groups", call);
            case Requests.Changes _ -> send("changes", call);
            case Requests.Clocks _ -> send("clocks", call);
            case Requests.Absorb _ -> send("absorb", call);
            case Requests.Damaged _ -> send("damaged", call);
            case Requests.NoteIsolation _ -> send("isolation", call);
            case Requests.NextHints _, Requests.FenceHints _ -> send("hints", call);
            case Requests.Fullness _, Requests.ChooseVictims _ -> send("eviction", call);
            case Requests.Usage _ -> send("usage", call);
            case Requests.Describe _ -> send("describe", call);
        };
    }

    private CompletionStage<Outcome<List<Execution>>> execute(Requests.Execute sent) {
        String first = switch (sent.requests().getFirst()) {
            case Command command -> command.verb().name();
            case LatchRequest latch -> latch.action().name();
        };
        return unlessLate(
                "execute " + first,
                sent,
                there -> new Requests.Execute(
                        sent.placement(),
                        sent.requests(),
                        sent.id(),
                        sent.holder(),
                        sent.instantMillis(),
                        sent.mode(),
                        there,
                        sent.ticket(),
                        sent.maxReplyBytes()));
    }

    /**
     * As between real nodes, a call that runs commands or goes to a home is refused if it was in transit for longer
     * than {@link Requests.Execute#LATE_NANOS}. The sender may have given the call up by then, and have run later
     * commands at another replica.
     *
     * @param withDeadline gives the call with its deadline on the clock of the storage
     */
    private <T> CompletionStage<Outcome<T>> unlessLate(
            String what, StorageCall.Timed<T> sent, LongFunction<StorageCall<T>> withDeadline) {
        long sentNanos = client.clock().trueNanos();
        CompletableFuture<Outcome<T>> answer = new CompletableFuture<>();
        line.<T>send(what, sent.deadlineNanos(), answer::complete, call -> {
            if (client.clock().trueNanos() - sentNanos > Requests.Execute.LATE_NANOS) {
                call.end(
                        what + " is late", Outcome.refused(new Refusal(Refusal.Reason.UNREACHABLE, 0, "it came late")));
                return;
            }
            var _ = call.storage()
                    .call(withDeadline.apply(call.deadlineNanos()))
                    .whenComplete((outcome, failure) -> call.end(what + " answered", orUnknown(outcome, failure)));
        });
        return answer;
    }

    /** As between real nodes, the time in transit is subtracted from the time left until the deadline. */
    private CompletionStage<Outcome<PaxosReply>> paxos(PaxosCall call) {
        long sentNanos = client.clock().trueNanos();
        return send(
                call.step().getClass().getSimpleName() + " " + TraceText.of(call.key()) + " " + call.ballot(),
                call.deadlineNanos(),
                there -> {
                    long transitNanos = client.clock().trueNanos() - sentNanos;
                    return new Requests.Paxos(new PaxosCall(
                            call.placement(), call.key(), call.ballot(), call.step(), there - transitNanos));
                });
    }

    private <R, T> CompletionStage<Outcome<R>> send(
            String what, StorageCall.Timed<T> call, LongFunction<StorageCall<T>> request) {
        return call.answeredBy(send(what, call.deadlineNanos(), request));
    }

    private <T> CompletionStage<Outcome<T>> send(String what, StorageCall<T> call) {
        return send(what, client.clock().monotonicNanos() + CALL_NANOS, _ -> call);
    }

    /** @param request makes the call when it arrives, from its deadline by the server's clock */
    private <T> CompletionStage<Outcome<T>> send(
            String what, long deadlineNanos, LongFunction<StorageCall<T>> request) {
        CompletableFuture<Outcome<T>> answer = new CompletableFuture<>();
        line.<T>send(what, deadlineNanos, answer::complete, call -> {
            var _ = call.storage()
                    .call(request.apply(call.deadlineNanos()))
                    .whenComplete((outcome, failure) -> call.end(what + " answered", orUnknown(outcome, failure)));
        });
        return answer;
    }

    private static <T> Outcome<T> orUnknown(Outcome<T> outcome, @Nullable Throwable failure) {
        return failure == null ? outcome : Outcome.unknown("failed: " + failure);
    }

    @Override
    public void mutate(Requests.Mutate request, MutationListener listener) {
        String what = "mutate " + TraceText.of(request.key());
        line.<Confirmation>send(what, request.deadlineNanos(), listener::ended, call -> {
            Requests.Mutate there = new Requests.Mutate(
                    request.placement(),
                    request.key(),
                    request.mutation(),
                    request.requestId(),
                    call.deadlineNanos(),
                    request.isLocal(),
                    request.ranking(),
                    request.mayLackExpiry());
            call.storage().mutate(there, new Answering(call, what, listener));
        });
    }

    /** Sends the client two messages for a mutation: the write once it has its dots, and then the outcome. */
    private record Answering(ReconnectingLine.Call<Confirmation> call, String what, MutationListener listener)
            implements MutationListener {
        @Override
        public void assigned(StampedWrite assignment) {
            call.through().toClient(what + " assigned", () -> {
                if (call.through().isWaiting(call.number())) {
                    listener.assigned(assignment);
                }
            });
        }

        @Override
        public void ended(Outcome<Confirmation> outcome) {
            call.end(what + " ended", outcome);
        }
    }

    @Override
    public CompletionStage<Outcome<Integer>> pull(
            Requests.Pull request, Function<PullMessage, CompletionStage<?>> taker) {
        SimulatedConnection through = line.connection();
        if (through == null) {
            return CompletableFuture.completedFuture(Outcome.refused(line.unreachable()));
        }
        CompletableFuture<Outcome<Integer>> answer = new CompletableFuture<>();
        long call = through.begin(why -> answer.complete(Outcome.unknown(why)));
        SimulatedPull stream = new SimulatedPull(through, call, taker);
        through.toServer("pull", () -> {
            Storage there = through.server().services().storage();
            var _ = there.pull(request, stream::hand).whenComplete((outcome, failure) -> {
                through.served(call);
                through.toClient(
                        "pull ended",
                        () -> stream.afterAll(refusal -> {
                            if (through.end(call)) {
                                Throwable trouble = failure == null ? refusal : failure;
                                answer.complete(trouble == null ? outcome : Outcome.unknown("failed: " + trouble));
                            }
                        }));
            });
        });
        return answer;
    }

    @Override
    public boolean isReachable() {
        return line.connection() != null;
    }

    @Override
    public boolean isSilent() {
        SimulatedConnection connection = line.connection();
        return connection != null && connection.isSilent();
    }

    @Override
    public void close() {
        line.close();
    }
}
