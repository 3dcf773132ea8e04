package io.dotkv.commands.rdb;

import io.dotkv.commands.Argument;
import io.dotkv.commands.CommandException;
import io.dotkv.commands.verbs.StringParts;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.collections.Element;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads an RDB file of Redis or Valkey from its beginning to its end. It holds one element at a time, so the file, and
 * each key, may be larger than the memory. One thread.
 *
 * <pre>{@code
 * RdbFile file = RdbFile.open(in);
 * for (RdbItem item = file.next(); item != null; item = file.next()) {
 *     if (item instanceof RdbItem.RdbKey key) {
 *         ValueSize size = file.readValue(token, element -> ...);
 *     }
 * }
 * }</pre>
 *
 * <p>The checksum is at the end, so an item is known to be undamaged only when {@link #next} has returned null. Damage
 * is a {@link BadFileException}, after which nothing more can be read.
 */
public final class RdbFile {

    /** The length of the name and the version with which a file begins. */
    public static final int HEADER_BYTES = 9;

    static final int EXPIRY_MILLIS = 252;
    static final int SELECT = 254;
    static final int END = 255;

    /** In Redis, what modules attach to the next key. In Valkey, slots that a node was importing. */
    private static final int KEY_NOTES_OR_SLOT_IMPORT = 243;

    private static final int SLOT_SIZES = 244;
    private static final int MODULE_DATA = 247;
    private static final int IDLE_TIME = 248;
    private static final int FREQUENCY = 249;
    private static final int PROPERTY = 250;
    private static final int DATABASE_SIZES = 251;
    private static final int EXPIRY_SECONDS = 253;

    private static final int FIRST_WITH_CHECKSUM = 5;
    private static final Pattern HEADER = Pattern.compile("(?:REDIS0|VALKEY)(\\d{3})");

    private final RdbInput in;
    private final int version;
    private int database;
    private long expiresMillis;
    private boolean isAtEnd;

    /** The encoding of the value that comes next, if one does. */
    private @Nullable RdbType unread;

    private @Nullable Bytes lastKey;
    private boolean hasMemberExpiries;
    private boolean isBaseOfLog;
    private long usedMemoryBytes;

    private RdbFile(RdbInput in, int version) {
        this.in = in;
        this.version = version;
    }

    /** Whether these first bytes of a file are the header of RDB. */
    public static boolean begins(byte[] head) {
        return headerIn(head).lookingAt();
    }

    private static Matcher headerIn(byte[] head) {
        return HEADER.matcher(new String(head, StandardCharsets.ISO_8859_1));
    }

    /** Reads the header. The caller closes the stream, which needs no buffer. */
    public static RdbFile open(InputStream file) throws IOException {
        RdbInput in = new RdbInput(file);
        Matcher header =
                headerIn(new RdbFile(in, 0).reading(() -> in.raw(HEADER_BYTES)).array());
        if (!header.matches()) {
            throw new BadFileException("is no RDB file");
        }
        return new RdbFile(in, Integer.parseInt(header.group(1)));
    }

    /** How many bytes were read. */
    public long position() {
        return in.position();
    }

    /** Whether the server has written it as the beginning of an append-only file. Known after the first item. */
    public boolean isBaseOfLog() {
        return isBaseOfLog;
    }

    /** The {@code used_memory} of the server that has written it; 0 if that is not told. Known after the first item. */
    public long usedMemoryBytes() {
        return usedMemoryBytes;
    }

    /** What follows the end, such as the commands of an append-only file. */
    public InputStream rest() {
        return in.rest();
    }

    /** The next item; null at the end, if the checksum is right. It skips a value that was not read. */
    public @Nullable RdbItem next() throws IOException {
        if (unread != null) {
            var _ = readValue(0, _ -> {});
        }
        return reading(this::nextItem).orElse(null);
    }

    /**
     * Reads the value of the {@link RdbItem.RdbKey} that {@link #next} has just returned.
     *
     * @param token a random number, which identifies the writer of a stream's entries
     * @param elements gets each, as a {@link DumpedValue} has them. Fields that have expired are among them
     */
    public ValueSize readValue(long token, Consumer<Element> elements) throws IOException {
        return read(token, false, elements);
    }

    /**
     * As {@link #readValue}, but a string of 16 to 512 MiB is not skipped: its elements are its {@link StringParts}.
     */
    public ValueSize readValueInParts(long token, Consumer<Element> elements) throws IOException {
        return read(token, true, elements);
    }

    private ValueSize read(long token, boolean takesParts, Consumer<Element> elements) throws IOException {
        RdbType type = Objects.requireNonNull(unread, "no value comes next");
        unread = null;
        return reading(() -> {
            Counter counter = new Counter(elements);
            in.beginValue();
            if (takesParts && type == RdbType.STRING) {
                in.stringInParts(counter);
            } else {
                new RdbValueReader(in, type, counter).read(token);
            }
            return new ValueSize(
                    counter.count,
                    counter.bytes,
                    Math.max(counter.largestBytes, in.skippedBytes()),
                    in.skippedBytes() == 0);
        });
    }

    private static final class Counter implements Consumer<Element> {
        final Consumer<Element> elements;
        long count;
        long bytes;
        long largestBytes;

        Counter(Consumer<Element> elements) {
            this.elements = elements;
        }

        @Override
        public void accept(Element element) {
            count++;
            bytes += element.sizeBytes();
            largestBytes = Math.max(
                    largestBytes,
                    Math.max(element.name().length(), element.value().length()));
            elements.accept(element);
        }
    }

    private Optional<RdbItem> nextItem() {
        RdbItem item = null;
        while (item == null && !isAtEnd) {
            int code = in.next();
            switch (code) {
                case END -> finish();
                case SELECT -> select(in.length());
                case EXPIRY_MILLIS -> expiresMillis = Math.max(1, in.littleEndian(Long.BYTES));
                case EXPIRY_SECONDS -> expiresMillis = Math.max(1, 1_000 * in.littleEndian(Integer.BYTES));
                case DumpedLibraries.LIBRARY -> item = new RdbItem.LibrarySource(in.string());
                case MODULE_DATA -> item = new RdbItem.ModuleData(ForeignValues.skipModule(in));
                case KEY_NOTES_OR_SLOT_IMPORT -> skipNotes();
                case FREQUENCY -> in.skip(1);
                case IDLE_TIME -> skipNumbers(1);
                case DATABASE_SIZES -> skipNumbers(2);
                case SLOT_SIZES -> skipNumbers(3);
                case PROPERTY -> item = property(Argument.option(in.string()), in.string());
                default -> item = key(code);
            }
        }
        return Optional.ofNullable(item);
    }

    /** KeyDB follows a key with two properties for each of its elements that expires. */
    private @Nullable RdbItem property(String name, Bytes value) {
        if (name.equals("used-mem")) {
            usedMemoryBytes = Argument.asInteger(value).orElse(0);
        } else if (name.equals("aof-base") || name.equals("aof-preamble")) {
            isBaseOfLog = Argument.asInteger(value).orElse(0) != 0;
        } else if (name.equals("keydb-subexpire-key") && lastKey != null && !hasMemberExpiries) {
            hasMemberExpiries = true;
            return new RdbItem.MemberExpiries(database, lastKey);
        }
        return null;
    }

    private RdbItem key(int code) {
        long millis = expiresMillis;
        expiresMillis = 0;
        hasMemberExpiries = false;
        RdbType type = RdbType.find(code, version);
        if (type == null && !ForeignValues.isKnown(code, version)) {
            String where = "at byte " + (position() - 1) + (lastKey == null ? "" : ", after the key " + shown(lastKey));
            throw new UncheckedIOException(UnknownCodes.refusal(code, version, where));
        }
        unread = type;
        Bytes name = in.string();
        lastKey = name;
        return type != null
                ? new RdbItem.RdbKey(database, name, millis, type.kind)
                : new RdbItem.ForeignKey(database, name, ForeignValues.skip(code, in));
    }

    private boolean isOfValkey() {
        return version >= RdbVersion.VALKEY_9.number();
    }

    private void select(long number) {
        RdbInput.require(number >= 0 && number <= Integer.MAX_VALUE, "the number of a database is too high");
        database = (int) number;
    }

    private void skipNumbers(int count) {
        for (int left = count; left > 0; left--) {
            in.length();
        }
    }

    private void skipNotes() {
        if (isOfValkey()) {
            in.string();
            in.repeat(() -> skipNumbers(2));
        } else {
            in.repeat(() -> {
                in.skip(Integer.BYTES);
                ForeignValues.skipFields(in);
            });
        }
    }

    /** A server with {@code rdbchecksum no} writes 0. */
    private void finish() {
        isAtEnd = true;
        long computed = in.checksum();
        long stored = version < FIRST_WITH_CHECKSUM ? 0 : in.littleEndian(Long.BYTES);
        if (stored != 0 && stored != computed) {
            throw new UncheckedIOException(new BadFileException("is damaged: its checksum is wrong"));
        }
    }

    private <T> T reading(Supplier<T> read) throws IOException {
        try {
            return read.get();
        } catch (CommandException damage) {
            throw new BadFileException("is damaged at byte " + position() + place() + ": "
                    + String.valueOf(damage.getMessage()).replace(RdbInput.DAMAGED, ""));
        } catch (UncheckedIOException failure) {
            throw failure.getCause() instanceof EOFException
                    ? new BadFileException("is cut: it ends after " + position() + " bytes" + place())
                    : Objects.requireNonNull(failure.getCause());
        }
    }

    private String place() {
        return lastKey == null ? "" : ", in or after the key " + shown(lastKey);
    }

    private static String shown(Bytes key) {
        return Argument.shown(key).replaceAll("\\p{Cntrl}", "?");
    }
}
