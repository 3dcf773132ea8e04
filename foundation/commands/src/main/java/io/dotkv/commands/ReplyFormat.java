package io.dotkv.commands;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.encoding.ByteReader;
import io.dotkv.kernel.encoding.ByteWriter;
import io.dotkv.kernel.encoding.MalformedException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** A reply as bytes. Receipts are stored in this form, so its codes never change. */
public final class ReplyFormat {

    private static final int MAX_DEPTH = 128;

    private static final List<Reply.Cause> CAUSES =
            List.of(Reply.Cause.COMMAND, Reply.Cause.TOO_LONG, Reply.Cause.NOT_APPLIED, Reply.Cause.UNKNOWN);
    private static final List<Reply.Shape> SHAPES = List.of(
            Reply.Shape.ARRAY,
            Reply.Shape.SET,
            Reply.Shape.MAP,
            Reply.Shape.PAIRS,
            Reply.Shape.PUSH,
            Reply.Shape.PAIRED_MAP);

    private ReplyFormat() {}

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
            default -> throw new MalformedException("a reply has an unknown type, or is nested too deeply");
        };
    }

    private static String textOf(ByteReader reader) throws MalformedException {
        return new String(reader.readBytes().array(), StandardCharsets.UTF_8);
    }

    private static <T> T oneOf(List<T> codes, ByteReader reader) throws MalformedException {
        return codes.get(reader.readSize(codes.size() - 1));
    }
}
