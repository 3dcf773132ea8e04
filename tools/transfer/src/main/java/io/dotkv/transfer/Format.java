package io.dotkv.transfer;

import io.dotkv.cli.input.BadLine;
import io.dotkv.cli.input.TextInput;
import io.dotkv.client.data.Bytes;
import io.dotkv.kernel.Key;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.regex.Pattern;

/** The format of a line. */
public enum Format {
    /**
     * JSON: {@code {"key": …, "value": …}} for a key with one plain value and nothing else, {@code {"key": …,
     * "content": …}} for every other, with the content that {@code Read} answers. Bytes that are not text are in
     * base64, in {@code rawKey} and {@code rawValue}. Holds every entry.
     */
    JSONL {
        @Override
        public DumpEntry read(Bytes line) throws BadLine {
            return checked(JsonEntry.read(text(line)));
        }

        @Override
        public Bytes write(DumpEntry entry) {
            return Bytes.of(JsonEntry.write(entry));
        }
    },

    /**
     * Key, tab, value: the bytes as they are, without any escaping. The first tab ends the key. Holds a plain value,
     * whose key has no tab, in which nothing has a line feed, and which does not end with a carriage return.
     */
    TSV {
        @Override
        public DumpEntry read(Bytes line) throws BadLine {
            int tab = TextInput.indexOf(line, '\t');
            if (tab < 0) {
                throw new BadLine("it has no tab between a key and a value"
                        + (line.startsWith(BRACE) ? "; if this is JSON Lines, load it with --format jsonl" : "")
                        + (!line.startsWith(BRACE)
                                        && (TextInput.indexOf(line, ',') >= 0 || TextInput.indexOf(line, ';') >= 0)
                                ? "; if this is CSV, load it with --format csv"
                                : ""));
            }
            return checked(DumpEntry.plain(line.slice(0, tab), line.slice(tab + 1, line.size())));
        }

        @Override
        public Bytes write(DumpEntry entry) throws BadLine {
            Bytes key = entry.key();
            Bytes value = entry.onlyValue()
                    .orElseThrow(() -> new BadLine("only one plain value without expiry can be written; use jsonl"));
            if (TextInput.indexOf(key, '\t') >= 0
                    || TextInput.indexOf(key, '\n') >= 0
                    || TextInput.indexOf(value, '\n') >= 0) {
                throw new BadLine("a tab in the key or a line break cannot be written as key, tab, value; use jsonl");
            }
            if (value.endsWith(RETURN)) {
                throw new BadLine("a carriage return at the end would be read as part of the line break; use jsonl");
            }
            Bytes line = key.concat(TAB).concat(value);
            if (!TextInput.isPlain(line.slice(0, Math.min(HEAD, line.size())).toByteArray())) {
                throw new BadLine("at the beginning of a file it would not be read as text; use jsonl");
            }
            return line;
        }
    };

    private static final Bytes TAB = Bytes.of("\t");
    private static final Bytes RETURN = Bytes.of("\r");
    private static final Bytes BRACE = Bytes.of("{");
    private static final Pattern JSON_OBJECT = Pattern.compile("\\s*\\{\\s*\"");
    private static final Pattern JSON = Pattern.compile("\\s*[\\[{]\\s*([\"\\[{]|$)");
    private static final int HEAD = 16;

    /**
     * The format of an input: by its first line that is not empty, or by the end of its name if that line could be of
     * both formats or of none.
     */
    public static Format of(Path file, BufferedInputStream in) throws IOException {
        Bytes line = TextInput.firstLine(in);
        boolean hasTab = TextInput.indexOf(line, '\t') > 0;
        boolean isObject = JSON_OBJECT.matcher(TextInput.lenient(line)).lookingAt();
        if (hasTab != isObject) {
            return hasTab ? TSV : JSONL;
        }
        String name = file.toString().toLowerCase(Locale.ROOT).replaceFirst("\\.gz$", "");
        if (name.endsWith(".jsonl") || name.endsWith(".ndjson") || name.endsWith(".json")) {
            return JSONL;
        }
        if (name.endsWith(".tsv")) {
            return TSV;
        }
        return line.startsWith(BRACE) && (!hasTab || JSONL.canRead(line)) ? JSONL : TSV;
    }

    /** Whether the first line of an input has a tab behind a key, or begins as JSON does. */
    static boolean beginsEntries(BufferedInputStream in) throws IOException {
        Bytes line = TextInput.firstLine(in);
        return TextInput.indexOf(line, '\t') > 0
                || JSON.matcher(TextInput.lenient(line)).lookingAt();
    }

    private boolean canRead(Bytes line) {
        try {
            return !read(line).key().isEmpty();
        } catch (BadLine bad) {
            return false;
        }
    }

    /** The entry on a line, given without its line break. */
    public abstract DumpEntry read(Bytes line) throws BadLine;

    /** The line of an entry, without a line feed. */
    public abstract Bytes write(DumpEntry entry) throws BadLine;

    static DumpEntry checked(DumpEntry entry) throws BadLine {
        if (entry.name().isEmpty()) {
            throw new BadLine("its key is empty");
        }
        if (entry.key().size() > Key.MAX_BYTES) {
            throw new BadLine("its key has " + entry.key().size() + " bytes; " + Key.MAX_BYTES + " is the most");
        }
        return entry;
    }

    private static String text(Bytes line) throws BadLine {
        return line.text().orElseThrow(() -> new BadLine("it is not UTF-8"));
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
