package io.dotkv.storage.api;

import io.dotkv.commands.Command;
import io.dotkv.commands.Executed;
import io.dotkv.commands.KeyRequest;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.encoding.ByteReader;
import io.dotkv.kernel.encoding.ByteWriter;
import io.dotkv.kernel.encoding.Encoding;
import io.dotkv.kernel.encoding.MalformedException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** The form of replies in a {@link CallReceipt}. Each begins with a letter for its type. */
public final class ReceiptReplies {
    private static final int MAX_DEPTH = 128;

    /** A reply of up to this size survives the failure of its home. */
    private static final int PROMISED_BYTES = 64 << 10;

    private static final int FRAMING_BYTES = 4 << 10;
    /** A reply of more memory than this cannot fit into a receipt, so it is not encoded. */
    public static final long MAX_WEIGHT_BYTES = 32L * CallReceipt.MAX_REPLY_BYTES;

    private static final List<Executed.Effect> EFFECTS =
            List.of(Executed.Effect.NONE, Executed.Effect.CHANGED, Executed.Effect.DELETED);
    private static final List<Reply.Cause> CAUSES =
            List.of(Reply.Cause.COMMAND, Reply.Cause.TOO_LONG, Reply.Cause.NOT_APPLIED, Reply.Cause.UNKNOWN);
    private static final List<Reply.Shape> SHAPES = List.of(
            Reply.Shape.ARRAY,
            Reply.Shape.SET,
            Reply.Shape.MAP,
            Reply.Shape.PAIRS,
            Reply.Shape.PUSH,
            Reply.Shape.PAIRED_MAP);

    private ReceiptReplies() {}

    /** Whether a request may follow replies of this weight in one call. A write needs room in the receipt. */
    public static boolean hasRoomFor(KeyRequest request, long earlierBytes) {
        long leftBytes = CallReceipt.MAX_REPLY_BYTES - FRAMING_BYTES - earlierBytes;
        return leftBytes >= PROMISED_BYTES
                || !(request instanceof Command command && command.writes())
                || (leftBytes > 0 && !command.readsOldValue());
    }

    public static CallReceipt receiptOf(CallTicket ticket, List<Execution> executions) {
        ByteWriter writer = new ByteWriter(16 * executions.size());
        for (Execution execution : executions) {
            if (execution.replyBytes() > MAX_WEIGHT_BYTES) {
                return CallReceipt.unknown(ticket);
            }
            Delta delta = execution.delta();
            write(writer, execution.reply());
            writer.writeByte(EFFECTS.indexOf(execution.effect()));
            writer.writeByte(delta == null ? 0 : 1);
            if (delta != null) {
                Encoding.writeDot(writer, delta.events().getLast());
            }
        }
        return CallReceipt.answered(ticket, Bytes.wrap(writer.toByteArray()));
    }

    /**
     * The executions of the first requests. Each delta only names the last event of its command, for {@code WAIT}, and
     * must not be sent to a replica.
     */
    public static List<Execution> executionsOf(CallReceipt receipt, List<? extends KeyRequest> requests)
            throws MalformedException {
        ByteReader reader = new ByteReader(receipt.replies().array());
        List<Execution> executions = new ArrayList<>();
        do {
            Reply reply = read(reader);
            Executed.Effect effect = oneOf(EFFECTS, reader);
            Dot last = reader.readByte() == 0 ? null : Encoding.readDot(reader);
            Key key = requests.get(executions.size()).key();
            executions.add(new Execution(
                    reply,
                    effect,
                    last == null ? null : new Delta(key, List.of(), DotSet.of(last), List.of(last)),
                    "",
                    0));
        } while (reader.remaining() > 0 && executions.size() < requests.size());
        reader.expectEnd();
        return executions;
    }

    public static void write(ByteWriter writer, Reply reply) {
        switch (reply) {
            case Reply.Status(String text) -> {
                writer.writeByte('s');
                writer.writeBytes(Bytes.utf8(text));
            }
            case Reply.Failed(String text, Reply.Cause cause) -> {
                writer.writeByte('f');
                writer.writeBytes(Bytes.utf8(text));
                writer.writeByte(CAUSES.indexOf(cause));
            }
            case Reply.Int(long value) -> {
                writer.writeByte('i');
                writer.writeLong(value);
            }
            case Reply.Real(double value) -> {
                writer.writeByte('r');
                writer.writeLong(Double.doubleToRawLongBits(value));
            }
            case Reply.Bulk(Bytes bytes) -> {
                writer.writeByte('b');
                writer.writeBytes(bytes);
            }
            case Reply.Nil(boolean isArray) -> writer.writeByte(isArray ? 'N' : 'n');
            case Reply.Items(Reply.Shape shape, List<Reply> items) -> {
                writer.writeByte('a');
                writer.writeByte(SHAPES.indexOf(shape));
                writer.writeVarint(items.size());
                items.forEach(item -> write(writer, item));
            }
        }
    }

    public static Reply read(ByteReader reader) throws MalformedException {
        return read(reader, MAX_DEPTH);
    }

    private static Reply read(ByteReader reader, int depth) throws MalformedException {
        return switch (depth == 0 ? 0 : reader.readByte()) {
            case 's' -> new Reply.Status(textOf(reader));
            case 'f' -> new Reply.Failed(textOf(reader), oneOf(CAUSES, reader));
            case 'i' -> Reply.of(reader.readLong());
            case 'r' -> new Reply.Real(Double.longBitsToDouble(reader.readLong()));
            case 'b' -> Reply.of(reader.readBytes());
            case 'n' -> Reply.NIL;
            case 'N' -> Reply.NIL_ARRAY;
            case 'a' -> {
                Reply.Shape shape = oneOf(SHAPES, reader);
                List<Reply> items = new ArrayList<>();
                for (int left = reader.readSize(reader.remaining()); left > 0; left--) {
                    items.add(read(reader, depth - 1));
                }
                yield new Reply.Items(shape, items);
            }
            default ->
                throw new MalformedException("a reply in a receipt has an unknown type, or is nested too deeply");
        };
    }

    private static String textOf(ByteReader reader) throws MalformedException {
        return new String(reader.readBytes().array(), StandardCharsets.UTF_8);
    }

    private static <T> T oneOf(List<T> codes, ByteReader reader) throws MalformedException {
        return codes.get(reader.readSize(codes.size() - 1));
    }
}
