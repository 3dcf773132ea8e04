package io.dotkv.engine.journal.wal;

import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;

/**
 * One use of a file. It holds the frames from its base to the base of the next. Both numbers are the file's name, so
 * one rename begins a new use, and makes all that the file held invalid.
 *
 * @param base the position of its first byte
 * @param nonce a random number
 */
record JournalSegment(long base, long nonce) {
    private static final Pattern NAME = Pattern.compile("[0-7][0-9a-f]{15}-[0-9a-f]{16}\\.journal");

    /** Those among the sorted names of a folder, oldest first. */
    static List<JournalSegment> among(List<String> names) {
        return names.stream()
                .filter(NAME.asMatchPredicate())
                .map(name -> new JournalSegment(
                        HexFormat.fromHexDigitsToLong(name, 0, 16), HexFormat.fromHexDigitsToLong(name, 17, 33)))
                .toList();
    }

    String name() {
        return HexFormat.of().toHexDigits(base) + "-" + HexFormat.of().toHexDigits(nonce) + ".journal";
    }

    long tagAt(long offset) {
        return nonce + offset;
    }
}
