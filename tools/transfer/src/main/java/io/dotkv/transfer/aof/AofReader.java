package io.dotkv.transfer.aof;

import io.dotkv.commands.Allowance;
import io.dotkv.commands.Argument;
import io.dotkv.commands.rdb.BadFileException;
import io.dotkv.kernel.Bytes;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads the commands of an append-only file. It carries out {@code SELECT}, {@code MULTI} and {@code EXEC}, and skips
 * annotations. One thread.
 */
public final class AofReader {

    private static final Pattern BEGINNING = Pattern.compile("(#TS:\\d+\\s+)*\\*\\d+\\s+\\$\\d+\\s");
    private static final int MAX_DIGITS = 18;

    private final InputStream in;
    private final byte[] buffer = new byte[64 << 10];
    private int at;
    private int end;
    private long passedBytes;
    private int database;

    /** @param offset of the stream in its file, for messages */
    public AofReader(InputStream in, long offset) {
        this.in = in;
        this.passedBytes = offset;
    }

    /** Whether these first bytes of a file are a command in the Redis protocol. */
    public static boolean begins(byte[] head) {
        return BEGINNING.matcher(new String(head, StandardCharsets.ISO_8859_1)).lookingAt();
    }

    /**
     * Passes on each command, and those of a transaction when that has ended.
     *
     * @return if the file ends within a command or a transaction, the offset at which that began
     * @throws BadFileException if the file is damaged
     */
    public OptionalLong read(Consumer<LoggedCommand> commands) throws IOException {
        List<LoggedCommand> queued = null;
        long wholeBytes = position();
        try {
            for (LoggedCommand command = next(); command != null; command = next()) {
                switch (command.name()) {
                    case "select" -> select(command.words());
                    case "multi" -> queued = queued == null ? new ArrayList<>() : queued;
                    case "exec" -> {
                        Objects.requireNonNullElse(queued, List.<LoggedCommand>of())
                                .forEach(commands);
                        queued = null;
                    }
                    case "discard" -> queued = null;
                    default -> (queued == null ? commands : (Consumer<LoggedCommand>) queued::add).accept(command);
                }
                wholeBytes = queued == null ? position() : wholeBytes;
            }
            return queued == null ? OptionalLong.empty() : OptionalLong.of(wholeBytes);
        } catch (EOFException _) {
            return OptionalLong.of(wholeBytes);
        }
    }

    private void select(List<Bytes> words) throws IOException {
        long number = words.size() == 2 ? Argument.asInteger(words.getLast()).orElse(-1) : -1;
        require(number >= 0 && number <= Integer.MAX_VALUE, "SELECT has no number of a database");
        database = (int) number;
    }

    private @Nullable LoggedCommand next() throws IOException {
        for (boolean isAnnotation = false; hasByte() && (isAnnotation || "# \t\r\n".indexOf(buffer[at]) >= 0); at++) {
            isAnnotation = buffer[at] == '#' || (isAnnotation && buffer[at] != '\n');
        }
        if (!hasByte()) {
            return null;
        }
        long count = number('*');
        require(count > 0, "a command has no words");
        List<Bytes> words = new ArrayList<>();
        boolean isWhole = true;
        for (long left = count; left > 0; left--) {
            long length = number('$');
            isWhole &= length <= Allowance.MAX_BYTES;
            words.add(word(length));
        }
        return new LoggedCommand(database, Argument.option(words.getFirst()), words, isWhole);
    }

    private long number(char mark) throws IOException {
        require(nextByte() == mark, mark == '*' ? "no command begins here" : "a word of a command is missing");
        long number = 0;
        int digits = 0;
        for (int next = nextByte(); next != '\r'; next = nextByte()) {
            require(next != '\n', "a line lacks its carriage return. Was the file copied as text?");
            require(next >= '0' && next <= '9' && ++digits <= MAX_DIGITS, "a length is no number");
            number = 10 * number + (next - '0');
        }
        require(digits > 0, "a length is no number");
        require(nextByte() == '\n', "a line lacks its line feed. Was the file copied as text?");
        return number;
    }

    /** A word that no node takes is skipped, and is empty. The others grow with the bytes that come. */
    private Bytes word(long length) throws IOException {
        boolean isKept = length <= Allowance.MAX_BYTES;
        byte[] word = new byte[isKept ? (int) Math.min(length, buffer.length) : 0];
        for (long filled = 0; filled < length; ) {
            need();
            int part = (int) Math.min(length - filled, end - at);
            if (isKept) {
                word = filled + part > word.length
                        ? Arrays.copyOf(word, (int) Math.min(length, 2L * word.length))
                        : word;
                System.arraycopy(buffer, at, word, (int) filled, part);
            }
            at += part;
            filled += part;
        }
        require(nextByte() == '\r' && nextByte() == '\n', "a word has another length than it says");
        return Bytes.wrap(word);
    }

    private boolean hasByte() throws IOException {
        if (at == end) {
            passedBytes += end;
            at = 0;
            end = Math.max(0, in.read(buffer));
        }
        return at < end;
    }

    private void need() throws IOException {
        if (!hasByte()) {
            throw new EOFException();
        }
    }

    private int nextByte() throws IOException {
        need();
        return buffer[at++];
    }

    private long position() {
        return passedBytes + at;
    }

    private void require(boolean isWell, String why) throws BadFileException {
        if (!isWell) {
            throw new BadFileException("is damaged at byte " + position() + ": " + why);
        }
    }
}
