package io.dotkv.replication.route;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.DatabaseKeys;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.collections.ElementRows;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;

/** Formats keys for messages: quoted if they are text, otherwise hexadecimal, and shortened if they are long. */
public final class KeyText {
    private static final int SHOWN = 64;

    private KeyText() {}

    /** A row of a large collection is named by the key of the collection. */
    public static String of(Key key) {
        Key owner = ElementRows.ownerOf(key);
        ElementRows rows = ElementRows.of(key);
        if (owner == null || rows == null) {
            return of((owner == null ? key : owner).bytes());
        }
        return of(owner.bytes()) + (rows.isControl(key) ? " (control row)" : " (element " + rows.digestIn(key) + ")");
    }

    public static String of(Bytes bytes) {
        int database = DatabaseKeys.databaseOf(bytes);
        return ofName(DatabaseKeys.nameOf(bytes)) + (database == 0 ? "" : " of database " + database);
    }

    private static String ofName(Bytes bytes) {
        String text;
        try {
            text = StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(bytes.array()))
                    .toString();
        } catch (CharacterCodingException notText) {
            return "0x" + bytes;
        }
        if (text.codePoints().anyMatch(KeyText::unprintable)) {
            return "0x" + bytes;
        }
        int end = text.length() <= SHOWN ? text.length() : text.offsetByCodePoints(0, text.codePointCount(0, SHOWN));
        return '"' + text.substring(0, end) + (end < text.length() ? "…" : "") + '"';
    }

    private static boolean unprintable(int codePoint) {
        return switch (Character.getType(codePoint)) {
            case Character.CONTROL,
                    Character.FORMAT,
                    Character.SURROGATE,
                    Character.PRIVATE_USE,
                    Character.UNASSIGNED,
                    Character.LINE_SEPARATOR,
                    Character.PARAGRAPH_SEPARATOR -> true;
            default -> codePoint == '"' || codePoint == '\\';
        };
    }
}
