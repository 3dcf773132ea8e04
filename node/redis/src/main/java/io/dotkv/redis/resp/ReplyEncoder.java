package io.dotkv.redis.resp;

import io.dotkv.commands.Doubles;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.Bytes;
import io.netty.buffer.ByteBuf;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Writes replies in RESP2 or RESP3. One thread at a time. */
public final class ReplyEncoder {

    /** The size of a header: the type byte, the longest number and CRLF. */
    private static final int HEAD_BYTES = 24;

    private static final short CRLF = '\r' << 8 | '\n';

    private final Sink sink;

    /** Where the bytes go, in pieces, so that a large reply needs no large buffer. */
    public interface Sink {

        /** The most bytes that the encoder asks {@link #room} for at once. */
        int PIECE_BYTES = 16 << 10;

        /** The buffer to write to next, with room for at least this number of bytes. */
        ByteBuf room(int bytes);
    }

    public ReplyEncoder(Sink sink) {
        this.sink = sink;
    }

    public void write(Reply reply, boolean isResp3) {
        switch (reply) {
            case Reply.Bulk(Bytes bytes) -> bulk(bytes.array());
            case Reply.Status(String text) -> line('+', text);
            case Reply.Int(long value) -> head(':', value);
            case Reply.Failed(String text, var _) -> line('-', text);
            case Reply.Nil _ when isResp3 -> line('_', "");
            case Reply.Nil(boolean isArray) -> head(isArray ? '*' : '$', -1);
            case Reply.Real(double value) when isResp3 -> line(',', Doubles.format(value));
            case Reply.Real(double value) ->
                bulk(Bytes.utf8(Doubles.format(value)).array());
            case Reply.Items(Reply.Shape shape, List<Reply> items) -> {
                writeCount(shape, items.size(), isResp3);
                writeItems(shape, items, isResp3);
            }
        }
    }

    /** Begins a reply with so many items. */
    public void writeCount(Reply.Shape shape, long items, boolean isResp3) {
        switch (shape.in(isResp3)) {
            case ARRAY -> head('*', items);
            case SET -> head('~', items);
            case PUSH -> head('>', items);
            case MAP, PAIRED_MAP -> head('%', items / 2);
            case PAIRS -> head('*', items / 2);
        }
    }

    /** Writes some of those items, in whole pairs if the shape has pairs. */
    public void writeItems(Reply.Shape shape, List<Reply> items, boolean isResp3) {
        boolean hasPairs = shape.in(isResp3) == Reply.Shape.PAIRS;
        int index = 0;
        for (Reply item : items) {
            if (hasPairs && index++ % 2 == 0) {
                head('*', 2);
            }
            write(item, isResp3);
        }
    }

    private void bulk(byte[] bytes) {
        head('$', bytes.length);
        body(bytes);
    }

    /** Writes a reply of one line. The text can quote a client's input, so its line breaks are replaced by spaces. */
    private void line(char type, String text) {
        sink.room(1).writeByte(type);
        body(text.replace('\r', ' ').replace('\n', ' ').getBytes(StandardCharsets.UTF_8));
    }

    private void body(byte[] bytes) {
        int at = 0;
        for (; bytes.length - at > Sink.PIECE_BYTES - 2; at += Sink.PIECE_BYTES - 2) {
            sink.room(Sink.PIECE_BYTES).writeBytes(bytes, at, Sink.PIECE_BYTES - 2);
        }
        int rest = bytes.length - at;
        sink.room(rest + 2).writeBytes(bytes, at, rest).writeShort(CRLF);
    }

    private void head(char type, long number) {
        ByteBuf out = sink.room(HEAD_BYTES).writeByte(type);
        if (number < 0) {
            out.writeCharSequence(Long.toString(number), StandardCharsets.US_ASCII);
        } else {
            digits(number, out);
        }
        out.writeShort(CRLF);
    }

    private static void digits(long number, ByteBuf out) {
        if (number >= 10) {
            digits(number / 10, out);
        }
        out.writeByte('0' + (int) (number % 10));
    }
}
