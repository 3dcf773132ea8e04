package io.dotkv.cli.input;

import io.dotkv.client.data.Bytes;
import java.util.EnumSet;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * Warns of lines of key, tab, value that look as if they meant something else than their bytes, as the lines of a
 * spreadsheet do. A dump can have each such line, so none is changed. Each kind is told once. Not thread-safe.
 */
public final class TsvWarnings {
    private static final int SHORT_BYTES = 64;
    private static final int NUMBERS_BELOW_A_HEADER = 2;
    private static final Pattern KEY_TITLE = Pattern.compile("(?i)\\W*(\\w+[ _])?(keys?|id)\\W*");
    private static final Pattern VALUE_TITLE = Pattern.compile("(?i)\\W*(values?|name)\\W*");
    private static final Pattern WORDS = Pattern.compile("\\W*\\p{L}{2}[\\p{L} _]*\\W*");
    private static final Pattern NUMBER = Pattern.compile("\\W*[0-9][0-9.,]*\\W*");
    private static final Bytes QUOTE = Bytes.of("\"");
    private static final Bytes SEP = Bytes.of("sep=");
    private static final Bytes MARK = Bytes.of("\uFEFF");
    private static final Bytes SPACE = Bytes.of(" ");
    private static final Bytes NO_BREAK_SPACE = Bytes.of("\u00A0");

    private enum Kind {
        HEADER("looks like a header, but is taken as a key and a value. Remove it, or use load --format csv"),
        QUOTES("has quotes, which become part of the key or value. If they are not meant so, use load --format csv"),
        COLUMNS(
                "has more than two columns. All that follows the first tab is the value; load --format csv chooses two"),
        RETURN("has a carriage return within it, which is not taken as a line break"),
        SPACES("has a key that begins or ends with a space or a byte order mark, which is part of the key"),
        ENCODING("is not UTF-8, and its bytes are taken as they are. iconv converts text of other encodings");

        private final String text;

        Kind(String text) {
            this.text = text;
        }
    }

    private final Consumer<String> warn;
    private final Set<Kind> told = EnumSet.noneOf(Kind.class);
    private long entries;
    private long firstLine;
    private boolean isWordsAboveNumbers;

    /** @param warn gets whole sentences */
    public TsvWarnings(Consumer<String> warn) {
        this.warn = warn;
    }

    /** Looks at the next entry. */
    public void look(long line, Bytes key, Bytes value) {
        lookForHeader(line, key, value);
        lookAtKey(line, key);
        tell(Kind.QUOTES, line, value.startsWith(QUOTE));
        tell(Kind.COLUMNS, line, !told.contains(Kind.COLUMNS) && TextInput.indexOf(value, '\t') >= 0);
        tell(Kind.RETURN, line, !told.contains(Kind.RETURN) && hasReturnWithin(value));
        tell(Kind.ENCODING, line, !told.contains(Kind.ENCODING) && value.text().isEmpty());
    }

    /** Looks at a key, which may be alone on its line. */
    public void lookAtKey(long line, Bytes key) {
        tell(Kind.QUOTES, line, key.startsWith(QUOTE));
        tell(Kind.RETURN, line, hasReturnWithin(key));
        tell(Kind.SPACES, line, key.startsWith(MARK) || isAtAnEnd(SPACE, key) || isAtAnEnd(NO_BREAK_SPACE, key));
        tell(Kind.ENCODING, line, !told.contains(Kind.ENCODING) && key.text().isEmpty());
    }

    private void lookForHeader(long line, Bytes key, Bytes value) {
        if (entries == 0) {
            firstLine = line;
            isWordsAboveNumbers = is(WORDS, value);
            boolean isTitle = value.isEmpty() && (TextInput.indexOf(key, ' ') > 0 || key.equals(SEP));
            tell(Kind.HEADER, line, isTitle || is(KEY_TITLE, key) || is(VALUE_TITLE, value));
        } else if (entries <= NUMBERS_BELOW_A_HEADER) {
            isWordsAboveNumbers &= is(NUMBER, value);
            tell(Kind.HEADER, firstLine, isWordsAboveNumbers && entries == NUMBERS_BELOW_A_HEADER);
        }
        entries++;
    }

    private static boolean is(Pattern form, Bytes cell) {
        return cell.size() <= SHORT_BYTES
                && form.matcher(TextInput.lenient(cell)).matches();
    }

    private static boolean hasReturnWithin(Bytes cell) {
        int at = TextInput.indexOf(cell, '\r');
        return at >= 0 && at < cell.size() - 1;
    }

    private static boolean isAtAnEnd(Bytes blank, Bytes key) {
        return key.startsWith(blank) || key.endsWith(blank);
    }

    private void tell(Kind kind, long line, boolean applies) {
        if (applies && told.add(kind)) {
            warn.accept("warning: line " + line + " " + kind.text + ".");
        }
    }
}
