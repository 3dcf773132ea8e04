package io.dotkv.storage.grpc.verbs;

import com.google.common.primitives.Ints;
import io.dotkv.commands.Argument;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.DatabaseKeys;
import io.dotkv.kernel.Feature;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.encoding.ByteReader;
import io.dotkv.kernel.encoding.ByteWriter;
import io.dotkv.kernel.encoding.Encoding;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.proto.storage.v1.ExecuteRequest;
import io.dotkv.proto.storage.v1.ExecuteResponse;
import io.dotkv.storage.api.CommittedProgram;
import io.dotkv.storage.api.Execution;
import io.dotkv.storage.api.HomeCall;
import io.dotkv.storage.api.HomeCall.Verdict;
import io.dotkv.storage.api.HomeEpoch;
import io.dotkv.storage.api.KeyDot;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.PackedWrites;
import io.dotkv.storage.api.ProgramId;
import io.dotkv.storage.api.Remains;
import io.dotkv.storage.api.Storage;
import io.dotkv.storage.grpc.codec.CommandCodec;
import io.dotkv.storage.grpc.codec.EpochCodec;
import io.dotkv.storage.grpc.codec.HomeCallCodec;
import io.dotkv.storage.grpc.codec.StorageRequestCodec;
import io.dotkv.storage.grpc.codec.TimeLimits;
import io.dotkv.wire.AlgebraCodec;
import io.dotkv.wire.ReplyCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Converts each {@link HomeCall} and its answer to messages and back. On the wire, such a call is an {@code
 * ExecuteRequest} with one command, whose verb begins with a dot, and its answer is the reply of that command.
 */
public final class HomeVerbs {
    private static final String COMMIT = ".commit";
    private static final String REPLICATED = ".replicated";
    private static final String UNREPLICATED = ".unreplicated";
    private static final String DECIDE = ".decide";
    private static final String CONFIRMED = ".confirmed";
    private static final String AWAIT_CONFIRMED = ".awaitconfirmed";
    private static final String FETCH_UNCONFIRMED = ".fetchunconfirmed";
    private static final String CHECK_LATCHES = ".checklatches";
    private static final String DRAIN = ".drain";
    private static final String FIND_REMAINS = ".findremains";
    private static final String FIND_FEW_KEYS = ".findfewkeys";
    private static final String POLL = ".poll";
    private static final String PREPARE_STOP = ".preparestop";
    private static final String REPORT_LOAD = ".reportload";
    private static final Bytes HOLD_BACK = Bytes.utf8("hold");

    private HomeVerbs() {}

    /** Whether a call goes as a verb to a storage of this format. */
    public static boolean isVerb(HomeCall<?> call, int format) {
        return !Feature.TYPED_CALLS.isIn(format)
                || call instanceof HomeCall.Confirmed
                || call instanceof HomeCall.AwaitConfirmed
                || call instanceof HomeCall.FetchUnconfirmed;
    }

    public static ExecuteRequest encode(HomeCall<?> call, long nowNanos) {
        ExecuteRequest.Builder request = switch (call) {
            case HomeCall.Commit it ->
                in(
                                it.epoch(),
                                request(
                                        it,
                                        COMMIT,
                                        eventOf(it.program()),
                                        Argument.of(it.writes()),
                                        it.holdsBack() ? HOLD_BACK : Bytes.EMPTY))
                        .setHolder(it.holder());
            case HomeCall.Replicated it -> request(it, REPLICATED, eventOf(it.program()));
            case HomeCall.Decide it ->
                request(
                        it,
                        DECIDE,
                        eventOf(it.program()),
                        Bytes.utf8(it.decision().name()),
                        encode(it.theirs()));
            case HomeCall.Confirmed it -> request(it, CONFIRMED, encode(it.writes()), flag(it.withEarlier()));
            case HomeCall.AwaitConfirmed it -> request(it, AWAIT_CONFIRMED, encode(it.writes()));
            case HomeCall.FetchUnconfirmed it ->
                request(it, FETCH_UNCONFIRMED, CommandCodec.encode(it.write().dot()));
            case HomeCall.CheckLatches it ->
                in(it.epoch(), request(it, CHECK_LATCHES, PollWords.encode(it.partitions())));
            case HomeCall.ListUnreplicated it -> request(it, UNREPLICATED);
            case HomeCall.Poll it -> request(it, POLL, PollWords.encode(it));
            case HomeCall.FindRemains it -> request(it, FIND_REMAINS, Argument.of(it.database()));
            case HomeCall.FindFewKeys it -> request(it, FIND_FEW_KEYS, FewKeysWords.encode(it));
            case HomeCall.PrepareStop it -> request(it, PREPARE_STOP);
            case HomeCall.Drain it -> request(it, DRAIN);
            case HomeCall.ReportLoad it ->
                request(it, REPORT_LOAD, Argument.of(it.member()), Argument.of(it.commands()));
        };
        return request.setTimeoutMicros(TimeLimits.microsLeft(call.deadlineNanos(), nowNanos))
                .build();
    }

    public static <R> R decode(ExecuteResponse response, HomeCall<R> call) throws MalformedException {
        if (response.getExecutionsCount() != 1) {
            throw new MalformedException("it has " + response.getExecutionsCount() + " executions");
        }
        Reply reply = ReplyCodec.decode(response.getExecutions(0).getReply());
        return switch (call) {
            case HomeCall.Commit it ->
                it.answeredWith(
                        reply.equals(Reply.OK)
                                ? new Verdict.Committed(
                                        response.getExecutions(0).getFence())
                                : new Verdict.Undone());
            case HomeCall.Replicated it -> it.answeredWith(true);
            case HomeCall.Decide it -> it.answeredWith(numberIn(reply) == 1);
            case HomeCall.Confirmed it -> it.answeredWith(numberIn(reply) == 1);
            case HomeCall.AwaitConfirmed it -> it.answeredWith(numberIn(reply) == 1);
            case HomeCall.Drain it -> it.answeredWith(numberIn(reply) == 1);
            case HomeCall.FetchUnconfirmed it ->
                it.answeredWith(
                        reply instanceof Reply.Bulk(Bytes packed)
                                ? Optional.of(PackedWrites.decode(packed))
                                : Optional.empty());
            case HomeCall.CheckLatches it -> it.answeredWith(numberIn(reply));
            case HomeCall.ListUnreplicated it -> it.answeredWith(programsIn(reply));
            case HomeCall.Poll it -> it.answeredWith(PollWords.decodeAnswer(bytesIn(reply), it));
            case HomeCall.FindRemains it -> it.answeredWith(remainsIn(reply));
            case HomeCall.FindFewKeys it -> it.answeredWith(FewKeysWords.decodeAnswer(bytesIn(reply)));
            case HomeCall.PrepareStop it ->
                it.answeredWith(
                        PollWords.readPartitions(new ByteReader(bytesIn(reply).array())));
            case HomeCall.ReportLoad it -> it.answeredWith(numberIn(reply));
        };
    }

    private static ExecuteRequest.Builder in(HomeEpoch epoch, ExecuteRequest.Builder request) {
        EpochCodec.encode(epoch, request::setEpoch);
        return request;
    }

    private static Bytes eventOf(ProgramId program) {
        return CommandCodec.encode(program.event());
    }

    private static Bytes flag(boolean isSet) {
        return Argument.of(isSet ? 1 : 0);
    }

    private static Bytes encode(List<KeyDot> writes) {
        ByteWriter writer = new ByteWriter(32 * writes.size());
        for (KeyDot write : writes) {
            writer.writeBytes(write.key().bytes());
            Encoding.writeDot(writer, write.dot());
        }
        return Bytes.wrap(writer.toByteArray());
    }

    private static Bytes encode(SequencedMap<Key, Row> rows) {
        ByteWriter writer = new ByteWriter(256);
        CommittedProgram.writeRows(writer, rows);
        return Bytes.wrap(writer.toByteArray());
    }

    private static HomeCall.Decision decisionIn(Bytes word) throws MalformedException {
        return Stream.of(HomeCall.Decision.values())
                .filter(each -> word.equals(Bytes.utf8(each.name())))
                .findFirst()
                .orElseThrow(() -> new MalformedException("there is no such decision on a program"));
    }

    private static List<KeyDot> writesIn(Bytes word) throws MalformedException {
        ByteReader reader = new ByteReader(word.array());
        List<KeyDot> writes = new ArrayList<>();
        while (reader.remaining() > 0) {
            writes.add(new KeyDot(
                    AlgebraCodec.decodeKey(AlgebraCodec.encode(reader.readBytes())), Encoding.readDot(reader)));
        }
        return writes;
    }

    private static ExecuteRequest.Builder request(HomeCall<?> call, String verb, Bytes... words) {
        return ExecuteRequest.newBuilder()
                .setPlacement(call.placement())
                .addCommands(CommandCodec.message(verb, HomeCallCodec.keyOf(call), List.of(words)));
    }

    private static long numberIn(Reply reply) throws MalformedException {
        if (reply instanceof Reply.Int(long number)) {
            return number;
        }
        throw new MalformedException("the reply is no number");
    }

    private static List<CommittedProgram> programsIn(Reply reply) throws MalformedException {
        if (!(reply instanceof Reply.Items listed)) {
            throw new MalformedException("the reply is no list");
        }
        return AlgebraCodec.decodeAll(listed.items(), each -> CommittedProgram.decode(bytesIn(each)));
    }

    private static Bytes bytesIn(Reply reply) {
        return reply instanceof Reply.Bulk(Bytes bytes) ? bytes : Bytes.EMPTY;
    }

    /** Decodes the call in a request and gives it to a storage, at the server. Null if it is no {@link HomeCall}. */
    public static @Nullable CompletionStage<Outcome<Execution>> serve(
            ExecuteRequest request, long deadlineNanos, Storage storage) throws MalformedException {
        if (request.getCommandsCount() != 1) {
            return null;
        }
        var command = request.getCommands(0);
        long placement = StorageRequestCodec.placement(request.getPlacement());
        return switch (command.getVerb()) {
            case COMMIT ->
                answer(
                        storage.call(new HomeCall.Commit(
                                placement,
                                request.getHolder(),
                                programIn(command),
                                Ints.saturatedCast(number(command, 1)),
                                word(command, 2).equals(HOLD_BACK),
                                EpochCodec.decode(request.getEpoch()),
                                deadlineNanos)),
                        verdict -> verdict instanceof Verdict.Committed(long fence)
                                ? Execution.unchanged(Reply.OK).durable(fence)
                                : Execution.unchanged(Reply.NIL));
            case REPLICATED ->
                reply(
                        storage.call(new HomeCall.Replicated(placement, programIn(command), deadlineNanos)),
                        _ -> Reply.OK);
            case DECIDE ->
                reply(
                        storage.call(new HomeCall.Decide(
                                placement,
                                programIn(command),
                                decisionIn(word(command, 1)),
                                CommittedProgram.readRows(
                                        new ByteReader(word(command, 2).array())),
                                deadlineNanos)),
                        Reply::of);
            case CONFIRMED ->
                reply(
                        storage.call(new HomeCall.Confirmed(
                                placement, writesIn(word(command, 0)), number(command, 1) == 1, deadlineNanos)),
                        Reply::of);
            case AWAIT_CONFIRMED ->
                reply(
                        storage.call(new HomeCall.AwaitConfirmed(placement, writesIn(word(command, 0)), deadlineNanos)),
                        Reply::of);
            case FETCH_UNCONFIRMED ->
                reply(
                        storage.call(new HomeCall.FetchUnconfirmed(
                                placement,
                                new KeyDot(
                                        AlgebraCodec.decodeKey(command.getKey()),
                                        CommandCodec.decodeDot(word(command, 0))),
                                deadlineNanos)),
                        writes -> writes.isPresent() ? Reply.of(writes.get().encode()) : Reply.NIL);
            case CHECK_LATCHES ->
                reply(
                        storage.call(new HomeCall.CheckLatches(
                                placement,
                                PollWords.readPartitions(
                                        new ByteReader(word(command, 0).array())),
                                EpochCodec.decode(request.getEpoch()),
                                deadlineNanos)),
                        Reply::of);
            case UNREPLICATED ->
                reply(
                        storage.call(new HomeCall.ListUnreplicated(placement, deadlineNanos)),
                        programs -> Reply.array(programs.stream()
                                .map(program -> Reply.of(program.encode()))
                                .toList()));
            case POLL ->
                reply(
                        storage.call(PollWords.decodePoll(word(command, 0), placement, deadlineNanos)),
                        answer -> Reply.of(PollWords.encode(answer)));
            case FIND_REMAINS ->
                reply(
                        storage.call(new HomeCall.FindRemains(placement, databaseIn(command), deadlineNanos)),
                        remains -> Reply.of(Bytes.utf8(remains.name())));
            case FIND_FEW_KEYS ->
                reply(
                        storage.call(FewKeysWords.decodeCall(word(command, 0), placement, deadlineNanos)),
                        found -> Reply.of(FewKeysWords.encode(found)));
            case PREPARE_STOP ->
                reply(
                        storage.call(new HomeCall.PrepareStop(placement, deadlineNanos)),
                        partitions -> Reply.of(PollWords.encode(partitions)));
            case DRAIN -> reply(storage.call(new HomeCall.Drain(placement, deadlineNanos)), Reply::of);
            case REPORT_LOAD ->
                reply(
                        storage.call(new HomeCall.ReportLoad(
                                placement, number(command, 0), number(command, 1), deadlineNanos)),
                        Reply::of);
            default -> null;
        };
    }

    private static <T> CompletionStage<Outcome<Execution>> reply(
            CompletionStage<Outcome<T>> call, Function<T, Reply> encode) {
        return answer(call, encode.andThen(Execution::unchanged));
    }

    private static <T> CompletionStage<Outcome<Execution>> answer(
            CompletionStage<Outcome<T>> call, Function<T, Execution> encode) {
        return call.thenApply(outcome -> outcome.map(encode));
    }

    private static ProgramId programIn(io.dotkv.proto.storage.v1.Command command) throws MalformedException {
        return new ProgramId(AlgebraCodec.decodeKey(command.getKey()), CommandCodec.decodeDot(word(command, 0)));
    }

    private static long number(io.dotkv.proto.storage.v1.Command command, int index) throws MalformedException {
        return Argument.asInteger(word(command, index))
                .orElseThrow(() -> new MalformedException("an argument of " + command.getVerb() + " is no number"));
    }

    private static Bytes word(io.dotkv.proto.storage.v1.Command command, int index) throws MalformedException {
        if (index >= command.getArgumentsCount()) {
            throw new MalformedException(command.getVerb() + " has too few arguments");
        }
        return AlgebraCodec.decode(command.getArguments(index));
    }

    private static int databaseIn(io.dotkv.proto.storage.v1.Command command) throws MalformedException {
        long database = number(command, 0);
        if (database < 0 || database >= DatabaseKeys.COUNT) {
            throw new MalformedException("there is no database " + database);
        }
        return (int) database;
    }

    private static Remains remainsIn(Reply reply) throws MalformedException {
        return Stream.of(Remains.values())
                .filter(each -> bytesIn(reply).equals(Bytes.utf8(each.name())))
                .findFirst()
                .orElseThrow(() -> new MalformedException("the reply names no remains of a database"));
    }
}
