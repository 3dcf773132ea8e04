package io.dotkv.storage.grpc.codec;

import io.dotkv.commands.Command;
import io.dotkv.commands.CommandId;
import io.dotkv.commands.Executed;
import io.dotkv.commands.KeyRequest;
import io.dotkv.commands.LatchRequest;
import io.dotkv.commands.LatchRequest.Action;
import io.dotkv.commands.Reply;
import io.dotkv.commands.Verb;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.collections.ElementRows;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.proto.storage.v1.ExecuteRequest;
import io.dotkv.proto.storage.v1.ExecuteResponse;
import io.dotkv.proto.storage.v1.Latch;
import io.dotkv.proto.storage.v1.LatchAction;
import io.dotkv.storage.api.Execution;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.Requests.Execute.Durability;
import io.dotkv.storage.api.Requests.Execute.Mode;
import io.dotkv.storage.api.Requests.Execute.Option;
import io.dotkv.storage.api.Requests.Execute.Retries;
import io.dotkv.wire.AlgebraCodec;
import io.dotkv.wire.ReplyCodec;
import java.util.ArrayList;
import java.util.List;

/** Converts calls of commands, which can also have requests on latches, and their executions to messages and back. */
public final class CommandCodec {
    private static final EnumCodec<Action, LatchAction> ACTIONS = new EnumCodec<>(Action.class, LatchAction.class);

    private CommandCodec() {}

    public static ExecuteRequest encode(Requests.Execute request, long nowNanos) {
        ExecuteRequest.Builder message = ExecuteRequest.newBuilder()
                .setPlacement(request.placement())
                .setIdHigh(request.id().high())
                .setIdLow(request.id().low())
                .setHolder(request.holder())
                .setInstantMillis(request.instantMillis())
                .setMaxReplyBytes(request.maxReplyBytes() == Long.MAX_VALUE ? 0 : request.maxReplyBytes())
                .setMayBeRetry(request.mode().mayBeRetry())
                .setAcceptsLag(request.mode().has(Requests.Execute.Option.ACCEPTS_LAG))
                .setDeferred(request.mode().isUndoable())
                .setLocal(request.mode().has(Requests.Execute.Option.LOCAL))
                .setHasAsked(request.mode().has(Requests.Execute.Option.HAS_ASKED))
                .setDoubtsDeadlines(request.mode().has(Requests.Execute.Option.MAY_LACK_EXPIRY))
                .setWhole(request.mode().has(Option.WHOLE))
                .setUndoable(request.mode().isUndoable())
                .setTakesPayloadArguments(true)
                .setTimeoutMicros(TimeLimits.microsLeft(request.deadlineNanos(), nowNanos));
        EpochCodec.encode(request.mode().epoch(), message::setEpoch);
        if (request.mode().has(Option.BATCHED)) {
            message.setBatched(true)
                    .setWithoutWriteIds(request.mode().retries() == Retries.NONE)
                    .setFolds(request.mode().has(Option.FOLDS));
        }
        if (request.ticket() != null) {
            message.setTicket(BatchCodec.encode(request.ticket()));
        }
        request.requests().forEach(each -> message.addCommands(encode(each)));
        return message.build();
    }

    public static Requests.Execute decode(ExecuteRequest request, long deadlineNanos) throws MalformedException {
        if (request.getCommandsCount() == 0) {
            throw new MalformedException("a call has at least one command");
        }
        return new Requests.Execute(
                StorageRequestCodec.placement(request.getPlacement()),
                AlgebraCodec.decodeAll(request.getCommandsList(), CommandCodec::decode),
                new CommandId(request.getIdHigh(), request.getIdLow()),
                request.getHolder(),
                AlgebraCodec.millis(request.getInstantMillis()),
                modeOf(request).in(EpochCodec.decode(request.getEpoch())),
                deadlineNanos,
                request.hasTicket() ? BatchCodec.decode(request.getTicket()) : null,
                request.getMaxReplyBytes() > 0 ? request.getMaxReplyBytes() : Long.MAX_VALUE);
    }

    private static Mode modeOf(ExecuteRequest request) {
        Retries later = request.getWithoutWriteIds() ? Retries.NONE : Retries.ANYWHERE;
        return new Mode(
                        request.getMayBeRetry() ? Retries.THIS_ONE : later,
                        request.getDeferred() && request.getUndoable() ? Durability.UNDOABLE : Durability.AT_ONCE)
                .withIf(request.getAcceptsLag(), Option.ACCEPTS_LAG)
                .withIf(request.getBatched(), Option.BATCHED)
                .withIf(request.getFolds() && request.getBatched(), Option.FOLDS)
                .withIf(request.getWhole(), Option.WHOLE)
                .withIf(request.getLocal(), Option.LOCAL)
                .withIf(request.getHasAsked(), Option.HAS_ASKED)
                .withIf(request.getDoubtsDeadlines(), Option.MAY_LACK_EXPIRY);
    }

    private static io.dotkv.proto.storage.v1.Command encode(KeyRequest request) {
        return switch (request) {
            case Command command -> messageOf(command);
            case LatchRequest latch ->
                io.dotkv.proto.storage.v1.Command.newBuilder()
                        .setKey(AlgebraCodec.encode(latch.key().bytes()))
                        .setLatch(Latch.newBuilder()
                                .setAction(ACTIONS.encode(latch.action()))
                                .setNote(AlgebraCodec.encode(latch.note())))
                        .build();
        };
    }

    private static io.dotkv.proto.storage.v1.Command messageOf(Command command) {
        var message = io.dotkv.proto.storage.v1.Command.newBuilder()
                .setVerb(command.verb().name())
                .setKey(AlgebraCodec.encode(command.key().bytes()));
        command.arguments().forEach(argument -> message.addArguments(AlgebraCodec.encode(argument)));
        return message.build();
    }

    private static KeyRequest decode(io.dotkv.proto.storage.v1.Command command) throws MalformedException {
        Key key = AlgebraCodec.decodeKey(command.getKey());
        if (!ElementRows.mayOwn(key)) {
            throw new MalformedException("a command with a key that commands cannot have");
        }
        if (command.hasLatch()) {
            Bytes note = AlgebraCodec.decode(command.getLatch().getNote());
            return new LatchRequest(
                    ACTIONS.decode(command.getLatch().getAction()),
                    LatchRequest.Target.KEY,
                    key,
                    note.length() > LatchRequest.MAX_NOTE_BYTES ? Bytes.EMPTY : note);
        }
        Verb verb = Verbs.find(command.getVerb());
        if (verb == null) {
            throw new MalformedException("a command with an unknown verb");
        }
        return new Command(verb, key, AlgebraCodec.decodeAll(command.getArgumentsList(), AlgebraCodec::decode));
    }

    private static List<Bytes> argumentsOf(KeyRequest request) {
        return request instanceof Command command ? command.arguments() : List.of();
    }

    /**
     * @param known the requests that were executed, in the order of the executions; or empty, to leave nothing out. A
     *     delta often repeats an argument of its request, such as the value of a {@code SET}. The message has only the
     *     number of such an argument, unless it is short, because the caller has the argument already
     */
    public static ExecuteResponse encode(List<Execution> executions, List<? extends KeyRequest> known) {
        ExecuteResponse.Builder message = ExecuteResponse.newBuilder();
        for (Execution execution : executions) {
            List<Bytes> arguments = known.isEmpty() ? List.of() : argumentsOf(known.get(message.getExecutionsCount()));
            var encoded = message.addExecutionsBuilder()
                    .setReply(ReplyCodec.encode(execution.reply()))
                    .setFence(execution.fence());
            if (execution.delta() != null) {
                encoded.setDelta(AlgebraCodec.encode(
                                PayloadArguments.leaveOut(execution.delta(), arguments, encoded::addPayloadArguments)))
                        .setRequestId(execution.requestId())
                        .setUndoBytes(execution.undoBytes())
                        .setUnchanged(execution.effect() == Executed.Effect.NONE)
                        .setDeleted(execution.effect() == Executed.Effect.DELETED);
            } else if (execution.isFolded()) {
                encoded.setFolded(true).setDeleted(execution.effect() == Executed.Effect.DELETED);
            }
        }
        return message.build();
    }

    public static List<Execution> decode(ExecuteResponse response, Requests.Execute request) throws MalformedException {
        if (response.getExecutionsCount() == 0
                || response.getExecutionsCount() > request.requests().size()) {
            throw new MalformedException("it has " + response.getExecutionsCount() + " executions");
        }
        List<Execution> executions = new ArrayList<>(response.getExecutionsCount());
        for (var execution : response.getExecutionsList()) {
            executions.add(decode(execution, request.requests().get(executions.size())));
        }
        return executions;
    }

    private static Execution decode(io.dotkv.proto.storage.v1.Execution execution, KeyRequest request)
            throws MalformedException {
        Reply reply = ReplyCodec.decode(execution.getReply());
        if (execution.getFolded()) {
            return Execution.folded(reply, execution.getDeleted() ? Executed.Effect.DELETED : Executed.Effect.CHANGED);
        } else if (!execution.hasDelta()) {
            return Execution.unchanged(reply);
        }
        Delta delta = PayloadArguments.restore(
                AlgebraCodec.decode(execution.getDelta()), argumentsOf(request), execution.getPayloadArgumentsList());
        if (delta.events().isEmpty()) {
            throw new MalformedException("the change of a command has no event");
        }
        Executed.Effect effect = execution.getDeleted()
                ? Executed.Effect.DELETED
                : execution.getUnchanged() ? Executed.Effect.NONE : Executed.Effect.CHANGED;
        return new Execution(
                reply,
                effect,
                delta,
                execution.getRequestId(),
                execution.getFence(),
                Math.clamp(execution.getUndoBytes(), 0, Integer.MAX_VALUE));
    }
}
