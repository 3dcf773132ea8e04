package io.dotkv.storage.grpc.codec;

import com.google.common.base.Enums;
import io.dotkv.commands.Command;
import io.dotkv.commands.CommandId;
import io.dotkv.commands.Executed;
import io.dotkv.commands.Reply;
import io.dotkv.commands.Verb;
import io.dotkv.commands.Verbs;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.collections.ElementRows;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.proto.storage.v1.CommandReply;
import io.dotkv.proto.storage.v1.ExecuteRequest;
import io.dotkv.proto.storage.v1.ExecuteResponse;
import io.dotkv.storage.api.Execution;
import io.dotkv.storage.api.Requests;
import io.dotkv.wire.AlgebraCodec;
import java.util.ArrayList;
import java.util.List;

/** Converts commands and their executions to messages and back. */
public final class CommandCodec {

    private CommandCodec() {}

    public static ExecuteRequest encode(Requests.Execute request, long nowNanos) {
        ExecuteRequest.Builder message = ExecuteRequest.newBuilder()
                .setPlacement(request.placement())
                .setIdHigh(request.id().high())
                .setIdLow(request.id().low())
                .setHolder(request.holder())
                .setInstantMillis(request.instantMillis())
                .setMayBeRetry(request.mode().mayBeRetry())
                .setAcceptsLag(request.mode().acceptsLag())
                .setDeferred(request.mode().isDeferred())
                .setLocal(request.mode().isLocal())
                .setHasAsked(request.mode().hasAsked())
                .setDoubtsDeadlines(request.mode().doubtsDeadlines())
                .setUndoable(request.mode().isUndoable())
                .setTakesPayloadArguments(true)
                .setTimeoutMicros(TimeLimits.microsLeft(request.deadlineNanos(), nowNanos));
        for (Command command : request.commands()) {
            var encoded = message.addCommandsBuilder()
                    .setVerb(command.verb().name())
                    .setKey(AlgebraCodec.encode(command.key().bytes()));
            command.arguments().forEach(argument -> encoded.addArguments(AlgebraCodec.encode(argument)));
        }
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
                new Requests.Execute.Mode(
                        request.getMayBeRetry() ? Requests.Execute.Retries.THIS_ONE : Requests.Execute.Retries.ANYWHERE,
                        request.getAcceptsLag(),
                        request.getDeferred(),
                        request.getLocal(),
                        request.getHasAsked(),
                        request.getDoubtsDeadlines(),
                        request.getUndoable()),
                deadlineNanos);
    }

    private static Command decode(io.dotkv.proto.storage.v1.Command command) throws MalformedException {
        Verb verb = Verbs.find(command.getVerb());
        Key key = AlgebraCodec.decodeKey(command.getKey());
        if (verb == null || !ElementRows.mayOwn(key)) {
            throw new MalformedException("a command with an unknown verb, or with a key that commands cannot have");
        }
        return new Command(verb, key, AlgebraCodec.decodeAll(command.getArgumentsList(), AlgebraCodec::decode));
    }

    /** @param known the commands, if their sender can take payloads from their arguments; otherwise empty */
    public static ExecuteResponse encode(List<Execution> executions, List<Command> known) {
        ExecuteResponse.Builder message = ExecuteResponse.newBuilder();
        for (Execution execution : executions) {
            List<Bytes> arguments = known.isEmpty()
                    ? List.of()
                    : known.get(message.getExecutionsCount()).arguments();
            var encoded = message.addExecutionsBuilder()
                    .setReply(encode(execution.reply()))
                    .setFence(execution.fence());
            if (execution.delta() != null) {
                encoded.setDelta(AlgebraCodec.encode(
                                PayloadArguments.leaveOut(execution.delta(), arguments, encoded::addPayloadArguments)))
                        .setRequestId(execution.requestId())
                        .setUndoBytes(execution.undoBytes())
                        .setDeleted(execution.effect() == Executed.Effect.DELETED);
            }
        }
        return message.build();
    }

    public static List<Execution> decode(ExecuteResponse response, Requests.Execute request) throws MalformedException {
        if (response.getExecutionsCount() == 0
                || response.getExecutionsCount() > request.commands().size()) {
            throw new MalformedException("it has " + response.getExecutionsCount() + " executions");
        }
        List<Execution> executions = new ArrayList<>(response.getExecutionsCount());
        for (var execution : response.getExecutionsList()) {
            executions.add(decode(execution, request.commands().get(executions.size())));
        }
        return executions;
    }

    private static Execution decode(io.dotkv.proto.storage.v1.Execution execution, Command command)
            throws MalformedException {
        Reply reply = decode(execution.getReply());
        if (!execution.hasDelta()) {
            return Execution.unchanged(reply).durable(execution.getFence());
        }
        Delta delta = PayloadArguments.restore(
                AlgebraCodec.decode(execution.getDelta()), command.arguments(), execution.getPayloadArgumentsList());
        if (delta.events().isEmpty()) {
            throw new MalformedException("the change of a command has no event");
        }
        Executed.Effect effect = execution.getDeleted() ? Executed.Effect.DELETED : Executed.Effect.CHANGED;
        return new Execution(
                reply,
                effect,
                delta,
                execution.getRequestId(),
                execution.getFence(),
                Math.clamp(execution.getUndoBytes(), 0, Integer.MAX_VALUE));
    }

    private static CommandReply encode(Reply reply) {
        CommandReply.Builder message = CommandReply.newBuilder();
        switch (reply) {
            case Reply.Status(String text) -> message.setStatus(text);
            case Reply.Failed(String text) -> message.setError(text);
            case Reply.Int(long value) -> message.setInteger(value);
            case Reply.Real(double value) -> message.setReal(value);
            case Reply.Bulk(Bytes bytes) -> message.setBulk(AlgebraCodec.encode(bytes));
            case Reply.Nil(boolean isArray) -> message.setNilArray(isArray);
            case Reply.Items(Reply.Shape shape, List<Reply> items) -> {
                message.setShape(shape.name());
                items.forEach(item -> message.addItems(encode(item)));
            }
        }
        return message.build();
    }

    private static Reply decode(CommandReply reply) throws MalformedException {
        return switch (reply.getValueCase()) {
            case STATUS -> new Reply.Status(reply.getStatus());
            case ERROR -> new Reply.Failed(reply.getError());
            case INTEGER -> new Reply.Int(reply.getInteger());
            case REAL -> new Reply.Real(reply.getReal());
            case BULK -> new Reply.Bulk(AlgebraCodec.decode(reply.getBulk()));
            case NIL_ARRAY -> new Reply.Nil(reply.getNilArray());
            case SHAPE ->
                new Reply.Items(
                        Enums.getIfPresent(Reply.Shape.class, reply.getShape()).or(Reply.Shape.ARRAY),
                        AlgebraCodec.decodeAll(reply.getItemsList(), CommandCodec::decode));
            case VALUE_NOT_SET -> throw new MalformedException("a reply without a value");
        };
    }
}
