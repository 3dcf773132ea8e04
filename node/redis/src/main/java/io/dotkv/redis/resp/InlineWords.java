package io.dotkv.redis.resp;

import io.dotkv.kernel.Bytes;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/**
 * Splits an inline command, as a person types it. White space separates words. Double quotes know the escapes of C and
 * {@code \xHH}; single quotes know only {@code \'}. A closing quote ends its word.
 */
public final class InlineWords {

    private final byte[] line;
    private final int length;
    private int at;

    private InlineWords(byte[] line, int length) {
        this.line = line;
        this.length = length;
    }

    /** @throws BadFrameException if the quotes are not balanced */
    public static List<Bytes> of(byte[] line, int length) {
        return new InlineWords(line, length).all();
    }

    private List<Bytes> all() {
        List<Bytes> words = new ArrayList<>();
        while (at < length) {
            if (endsWord()) {
                at++;
            } else {
                words.add(word());
            }
        }
        return words;
    }

    private boolean endsWord() {
        return at == length || line[at] == ' ' || (line[at] >= '\t' && line[at] <= '\r');
    }

    private Bytes word() {
        ByteArrayOutputStream word = new ByteArrayOutputStream();
        while (!endsWord()) {
            byte next = line[at++];
            if (next == '"' || next == '\'') {
                quoted(next, word);
            } else {
                word.write(next);
            }
        }
        return Bytes.wrap(word.toByteArray());
    }

    private void quoted(byte quote, ByteArrayOutputStream word) {
        while (at < length && line[at] != quote) {
            byte next = line[at++];
            boolean escapes = next == '\\' && at < length && (quote == '"' || line[at] == quote);
            word.write(escapes ? escaped() : next);
        }
        if (at++ == length || !endsWord()) {
            throw new BadFrameException("unbalanced quotes in request");
        }
    }

    private int escaped() {
        byte code = line[at++];
        if (code == 'x' && at + 1 < length && HexFormat.isHexDigit(line[at]) && HexFormat.isHexDigit(line[at + 1])) {
            at += 2;
            return HexFormat.fromHexDigit(line[at - 2]) * 16 + HexFormat.fromHexDigit(line[at - 1]);
        }
        return switch (code) {
            case 'n' -> '\n';
            case 'r' -> '\r';
            case 't' -> '\t';
            case 'b' -> '\b';
            case 'a' -> 7;
            default -> code;
        };
    }
}
