package io.dotkv.replication.coordinate;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.collections.ElementRows;
import io.dotkv.kernel.collections.Kind;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Where the next page of a read begins.
 *
 * @param after the digest of the last element so far; empty before the first
 */
record ContentCursor(Kind kind, Bytes after) {

    private static final Pattern TOKEN = Pattern.compile("e([0-4])((?:[0-9a-f]{32})?)");

    static Optional<ContentCursor> parse(String token) {
        Matcher parts = TOKEN.matcher(token);
        return parts.matches()
                ? Optional.of(new ContentCursor(
                        ElementRows.kinds().get(Integer.parseInt(parts.group(1))),
                        Bytes.wrap(HexFormat.of().parseHex(parts.group(2)))))
                : Optional.empty();
    }

    String token() {
        return "e" + ElementRows.kinds().indexOf(kind) + HexFormat.of().formatHex(after.array());
    }
}
