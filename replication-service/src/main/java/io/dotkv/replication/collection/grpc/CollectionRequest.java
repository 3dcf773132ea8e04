package io.dotkv.replication.collection.grpc;

import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.dotkv.commands.Allowance;
import io.dotkv.commands.Command;
import io.dotkv.commands.CommandException;
import io.dotkv.commands.CommandId;
import io.dotkv.commands.Executed;
import io.dotkv.commands.Reply;
import io.dotkv.commands.Verb;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.DatabaseKeys;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.collections.StreamId;
import io.dotkv.proto.collection.v1.Kind;
import io.dotkv.replication.api.Access;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.Failure;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.api.RunCommands;
import io.dotkv.replication.grpc.Decoded;
import io.dotkv.replication.grpc.codec.FailureException;
import io.dotkv.replication.grpc.codec.RequestCheck;
import io.dotkv.replication.grpc.codec.RequestIds;
import io.dotkv.replication.route.KeyText;
import io.dotkv.wire.AlgebraCodec;
import io.dotkv.wire.AnswerRoom;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Turns one gRPC request on a collection into a command. It checks the fields that all such requests share, such as the
 * key and the level, and finds them by name. One thread.
 */
final class CollectionRequest {

    static final int MAX_ELEMENTS = 1_000;

    final RequestCheck check = new RequestCheck("The request");
    final Key key;
    private final Message message;
    private final Consistency level;
    private final String id;
    private final long deadlineNanos;
    private final @Nullable AnswerRoom room = AnswerRoom.KEY.get();

    CollectionRequest(Message message, RequestIds ids, long deadlineNanos) {
        this.message = message;
        this.deadlineNanos = deadlineNanos;
        this.key = check.key(field("key") instanceof String text ? ByteString.copyFromUtf8(text) : null, (ByteString)
                field("raw_key"));
        if (DatabaseKeys.nameOf(key).length() > Key.MAX_STRICT_BYTES) {
            check.wrong("key", "of a collection has up to " + Key.MAX_STRICT_BYTES + " bytes");
        }
        this.level = check.level(levelOf(field("consistency")));
        String given = (String) field("request_id");
        this.id = given == null ? ids.get() : check.requestId(given);
    }

    private @Nullable Object field(String name) {
        FieldDescriptor field = message.getDescriptorForType().findFieldByName(name);
        return field != null && message.hasField(field) ? message.getField(field) : null;
    }

    private static io.dotkv.proto.replication.v1.Consistency levelOf(@Nullable Object value) {
        return Objects.requireNonNullElse(
                io.dotkv.proto.replication.v1.Consistency.forNumber(
                        value instanceof EnumValueDescriptor given ? given.getNumber() : 0),
                io.dotkv.proto.replication.v1.Consistency.UNRECOGNIZED);
    }

    /** The request id that the client has given, or else a generated one. */
    String id() {
        return id;
    }

    /** Returns the given kind if it is allowed. Otherwise refuses the request, and returns the first allowed kind. */
    Kind kind(Kind given, Kind... allowed) {
        if (List.of(allowed).contains(given)) {
            return given;
        }
        check.wrong("kind", "must be one of " + Arrays.toString(allowed));
        return allowed[0];
    }

    Bytes member() {
        if (field("member") instanceof String text) {
            return Bytes.utf8(text);
        }
        if (field("raw_member") instanceof ByteString raw) {
            return AlgebraCodec.decode(raw);
        }
        check.wrong("member", "is missing: set member, or raw_member for bytes");
        return Bytes.EMPTY;
    }

    List<Bytes> members(List<ByteString> texts, List<ByteString> raw) {
        count("members", texts.size() + raw.size());
        return Stream.concat(texts.stream(), raw.stream())
                .limit(MAX_ELEMENTS)
                .map(AlgebraCodec::decode)
                .toList();
    }

    void count(String field, int elements) {
        if (elements < 1 || elements > MAX_ELEMENTS) {
            check.wrong(field, "has 1 to " + MAX_ELEMENTS + " entries, not " + elements);
        }
    }

    /** Refuses the request if this field is set, because the field does not apply to this kind of collection. */
    void refuse(boolean isSet, String field, Kind kind) {
        if (isSet) {
            check.wrong(field, "does not apply to the kind " + kind);
        }
    }

    /**
     * Returns whether a field is set. The request is refused if the field is missing although the kind needs it, or is
     * set although the kind does not.
     */
    boolean has(String field, boolean isSet, boolean isNeeded, Kind kind) {
        refuse(isSet && !isNeeded, field, kind);
        if (isNeeded && !isSet) {
            check.wrong(field, "is missing, and the kind " + kind + " needs it");
        }
        return isSet;
    }

    /** @param sequence the sequence number to use if the text has only milliseconds */
    StreamId entryId(String field, String text, long sequence) {
        Optional<StreamId> parsed = StreamId.parse(text, sequence);
        if (parsed.isEmpty()) {
            check.wrong(field, "is the id of an entry, such as 1700000000000-0");
        }
        return parsed.orElse(StreamId.ZERO);
    }

    double score(String field, double score) {
        if (Double.isNaN(score)) {
            check.wrong(field, "is NaN, which is no score");
            return 0;
        }
        return score;
    }

    /**
     * Makes the operation that runs the command. An error reply becomes a failure, and never reaches {@code encode}.
     */
    <T> Decoded<?, T> run(Verb verb, List<Bytes> arguments, Decoded.Encode<Reply, T> encode) {
        Command command = new Command(verb, key, arguments);
        // Every write is marked as a possible retry, even if this node has generated its request id. The client is told
        // that id, and can send the write again with it.
        boolean writes = command.verb().writes();
        RunCommands run = new RunCommands(List.of(command), level, idOf(verb.name()), 0, writes, deadlineNanos)
                .retry(field("retry") != null)
                .withMaxReplyBytes(room == null ? Long.MAX_VALUE : room.bytes());
        return new Decoded<>(
                check.passed(run),
                result -> switch (result.flatMap(List::getFirst)) {
                    case Result.Done<Executed>(Executed done) ->
                        new Result.Done<>(encode.encode(succeeded(done.reply())));
                    case Result.Failed<Executed> failed -> {
                        if (room != null && failed.failure().detail() instanceof Failure.NeedsRoom(long bytes)) {
                            room.needs(bytes);
                        }
                        yield failed.retyped();
                    }
                },
                writes,
                id);
    }

    /** Makes the operation that refuses a read with this failure. */
    <T> Decoded<?, T> refused(Failure failure) {
        return Decoded.<T, T>read(
                check.passed(new Operation.Invalid<>(failure, List.of(Access.Role.READ.onStored(key.bytes())))),
                value -> value);
    }

    /**
     * Derives the command's id from the request id, the verb and the key. So a request id that is used again with
     * another key or verb does not count as a retry.
     */
    private CommandId idOf(String verb) {
        ByteBuffer digest = ByteBuffer.wrap(Hashing.sha256()
                .hashBytes(
                        Bytes.utf8(verb + "\n" + id + "\n").concat(key.bytes()).array())
                .asBytes());
        return new CommandId(digest.getLong(), digest.getLong());
    }

    private Reply succeeded(Reply reply) throws FailureException {
        if (!(reply instanceof Reply.Failed failed)) {
            return reply;
        }
        String error = failed.text();
        String refusal = "The request for key " + KeyText.of(key) + " was refused and nothing was done: ";
        throw new FailureException(
                switch (error) {
                    case CommandException.WRONG_TYPE ->
                        new Failure(
                                Failure.Reason.WRONG_KIND,
                                refusal + "it holds another kind. Describe it, or use another key.");
                    case String _
                    when reply.equals(Allowance.REPLY_TOO_LARGE) ->
                        new Failure(
                                Failure.Reason.ANSWER_TOO_LARGE,
                                refusal + "the answer has more than 16 MiB. Ask for less.");
                    default ->
                        new Failure(
                                Failure.Reason.CHANGE_IMPOSSIBLE,
                                refusal + error.substring(error.indexOf(' ') + 1) + ".");
                });
    }
}
