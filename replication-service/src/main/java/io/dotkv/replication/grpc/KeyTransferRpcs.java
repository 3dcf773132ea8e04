package io.dotkv.replication.grpc;

import com.google.common.collect.Lists;
import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import io.dotkv.commands.Argument;
import io.dotkv.commands.Command;
import io.dotkv.commands.CommandException;
import io.dotkv.commands.CommandId;
import io.dotkv.commands.Executed;
import io.dotkv.commands.Reply;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.proto.collection.v1.Kind;
import io.dotkv.proto.collection.v1.StoredRecord;
import io.dotkv.proto.transfer.v1.KeyPage;
import io.dotkv.proto.transfer.v1.KeyPosition;
import io.dotkv.proto.transfer.v1.KeyRecords;
import io.dotkv.proto.transfer.v1.KeyReplacement;
import io.dotkv.proto.transfer.v1.ReadKeysRequest;
import io.dotkv.proto.transfer.v1.ReadKeysResponse;
import io.dotkv.proto.transfer.v1.ReplaceKeysRequest;
import io.dotkv.proto.transfer.v1.ReplaceKeysResponse;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.api.RunCommands;
import io.dotkv.replication.grpc.codec.RequestCheck;
import io.dotkv.replication.grpc.codec.RequestIds;
import io.dotkv.wire.AlgebraCodec;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** Turns a request for many entire keys into one sequence of commands, as the Redis port does with a pipeline. */
record KeyTransferRpcs(RequestIds requestIds) {

    private static final int MAX_RECORDS = 1_000;
    private static final Bytes PXAT = Bytes.utf8("pxat");
    private static final Bytes REPLACES = Argument.of(1);

    Decoded<?, ReplaceKeysResponse> replace(ReplaceKeysRequest request, long deadlineNanos) {
        RequestCheck check = new RequestCheck("The batch");
        List<Command> commands = commands(
                request.getKeysList(), KeyReplacement.getDefaultInstance(), check, key -> replacement(key, check));
        boolean isNamed = !request.getRequestId().isEmpty();
        String id = isNamed ? check.requestId(request.getRequestId()) : "";
        CommandId first = idOf(isNamed ? id : requestIds.get());
        RunCommands run = new RunCommands(
                        commands, check.level(request.getConsistency()), first, 0, isNamed, deadlineNanos)
                .retry(isNamed && request.getRetry());
        return new Decoded<>(check.passed(run), all -> all.flatMap(KeyTransferRpcs::replaced), true, id);
    }

    /**
     * @param standIn an empty entry, which is decoded instead of the keys if there are none or too many. The invalid
     *     request then still has a command, for which the caller's role is checked
     */
    private static <Q> List<Command> commands(
            List<Q> keys, Q standIn, RequestCheck check, Function<Q, Command> decode) {
        if (keys.isEmpty() || keys.size() > RunCommands.MAX_COMMANDS) {
            check.wrong("keys", "has 1 to " + RunCommands.MAX_COMMANDS + " entries, not " + keys.size());
            return List.of(decode.apply(standIn));
        }
        return keys.stream().map(decode).toList();
    }

    private static CommandId idOf(String requestId) {
        ByteBuffer digest = ByteBuffer.wrap(Hashing.sha256()
                .hashString("replace\n" + requestId, StandardCharsets.UTF_8)
                .asBytes());
        return new CommandId(digest.getLong(), digest.getLong());
    }

    /**
     * The command that replaces a key. A collection is written by the internal verb {@code .load}. A string is written
     * by {@code SET}, because that verb does not read what the key holds.
     */
    private static Command replacement(KeyReplacement replacement, RequestCheck check) {
        Key key = check.key(null, replacement.getKey());
        List<StoredRecord> records = replacement.getContent().getRecordsList();
        Bytes expiry = Argument.of(Leaf.boundedExpiry(replacement.getContent().getExpiresMillis()));
        boolean isString = replacement.getKind() == Kind.STRING;
        if (records.isEmpty() || records.size() > (isString ? 1 : MAX_RECORDS)) {
            check.wrong("keys.content.records", "has 1 to " + MAX_RECORDS + " entries, and of a string one");
            return Command.of(Verbs.DEL, key);
        } else if (isString) {
            Bytes value = AlgebraCodec.decode(records.getFirst().getValue());
            return replacement.getContent().getExpiresMillis() == 0
                    ? Command.of(Verbs.SET, key, value)
                    : Command.of(Verbs.SET, key, value, PXAT, expiry);
        }
        List<Bytes> words = new ArrayList<>(List.of(nameOf(replacement.getKind(), check), REPLACES, expiry));
        for (StoredRecord record : records) {
            words.add(AlgebraCodec.decode(record.getName()));
            words.add(AlgebraCodec.decode(record.getRank()));
            words.add(AlgebraCodec.decode(record.getValue()));
        }
        return new Command(Verbs.LOAD, key, words);
    }

    private static Bytes nameOf(Kind kind, RequestCheck check) {
        if (kind == Kind.KIND_UNSPECIFIED || kind == Kind.UNRECOGNIZED) {
            check.wrong("keys.kind", "must be given");
        }
        return Bytes.utf8(kind.name());
    }

    /**
     * If the outcome for one key is unknown, the outcome of the whole call is unknown, so that the client repeats the
     * call with the same request id.
     */
    private static Result<ReplaceKeysResponse> replaced(List<Result<Executed>> results) {
        ReplaceKeysResponse.Builder response = ReplaceKeysResponse.newBuilder();
        for (Result<Executed> result : results) {
            if (result instanceof Result.Unknown<Executed> unknown) {
                return unknown.retyped();
            }
            response.addReplaced(
                    result instanceof Result.Done<Executed>(Executed done) && !(done.reply() instanceof Reply.Failed));
        }
        return results.getFirst() instanceof Result.Failed<Executed> failed
                        && !response.getReplacedList().contains(true)
                ? failed.retyped()
                : new Result.Done<>(response.build());
    }

    Decoded<?, ReadKeysResponse> read(ReadKeysRequest request, long deadlineNanos) {
        RequestCheck check = new RequestCheck("The batch");
        List<Command> commands = commands(
                request.getKeysList(),
                KeyPosition.getDefaultInstance(),
                check,
                at -> Command.of(
                        Verbs.PAGE,
                        check.key(null, at.getKey()),
                        nameOf(at.getKind(), check),
                        AlgebraCodec.decode(at.getCursor()),
                        Argument.of(MAX_RECORDS)));
        RunCommands run = new RunCommands(
                commands, check.level(request.getConsistency()), idOf(requestIds.get()), 0, false, deadlineNanos);
        return new Decoded<>(check.passed(run), all -> all.flatMap(KeyTransferRpcs::pages), false, "");
    }

    /** The pages before the first failure, or that failure if there are none. */
    private static Result<ReadKeysResponse> pages(List<Result<Executed>> results) {
        ReadKeysResponse.Builder response = ReadKeysResponse.newBuilder();
        for (Result<Executed> result : results) {
            Result<KeyPage> page = result.flatMap(done -> page(done.reply()));
            if (page instanceof Result.Failed<KeyPage> failed) {
                return response.getPagesCount() == 0 ? failed.retyped() : new Result.Done<>(response.build());
            }
            response.addPages(page.orElseThrow());
        }
        return new Result.Done<>(response.build());
    }

    private static Result<KeyPage> page(Reply reply) {
        if (reply instanceof Reply.Failed(String error, var _)) {
            return error.equals(CommandException.WRONG_TYPE)
                    ? new Result.Done<>(KeyPage.getDefaultInstance())
                    : new Result.NotApplied<>(
                            new Failure(Failure.Reason.INVALID_REQUEST, "A key was not read: " + error + "."));
        }
        List<Reply> parts = ((Reply.Items) reply).items();
        KeyRecords.Builder content = KeyRecords.newBuilder().setExpiresMillis(((Reply.Int) parts.get(2)).value());
        for (List<Reply> triple : Lists.partition(((Reply.Items) parts.get(3)).items(), 3)) {
            content.addRecordsBuilder()
                    .setName(bytes(triple.get(0)))
                    .setRank(bytes(triple.get(1)))
                    .setValue(bytes(triple.get(2)));
        }
        return new Result.Done<>(KeyPage.newBuilder()
                .setContent(content)
                .setNextCursor(bytes(parts.getFirst()))
                .build());
    }

    private static ByteString bytes(Reply bulk) {
        return AlgebraCodec.encode(((Reply.Bulk) bulk).bytes());
    }
}
