package io.dotkv.transfer.aof;

import com.google.common.collect.Lists;
import io.dotkv.cli.api.FileErrors;
import io.dotkv.cli.input.BadLine;
import io.dotkv.cli.input.TextInput;
import io.dotkv.commands.rdb.BadFileException;
import io.dotkv.commands.rdb.RdbFile;
import io.dotkv.commands.rdb.RdbItem;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import java.util.zip.ZipException;
import org.jspecify.annotations.Nullable;

/**
 * The files that hold the data of one Redis: a snapshot in RDB, a log of commands, or both. They can be walked several
 * times. Each walk sees the same bytes, also if the server goes on to write or replace the files. One thread.
 */
public final class RedisFiles implements AutoCloseable {

    static final int HEAD_BYTES = 64;

    private final List<Part> parts = new ArrayList<>();
    private final LongConsumer progress;
    private long readBytes;
    private Optional<String> ignored = Optional.empty();

    private record Part(String name, FileChannel channel, long sizeBytes) {}

    /** Takes the items of a snapshot. */
    public interface Items {
        /** @param file gives the value of a key */
        void take(RdbItem item, RdbFile file) throws IOException;
    }

    /** @param progress is told how many bytes the present walk has read */
    public RedisFiles(LongConsumer progress) {
        this.progress = progress;
    }

    /** Opens a file, the files of a manifest, or those of the one manifest in a folder. */
    public void open(Path given) throws IOException {
        Path file = Files.isDirectory(given) ? chosenIn(given) : given;
        if (!AofManifest.isNamed(file) && !Files.isRegularFile(file)) {
            try (InputStream pipe = Files.newInputStream(file)) {
                copy(file.toString(), pipe);
            }
            return;
        }
        for (Path part : AofManifest.isNamed(file) ? AofManifest.filesOf(file) : List.of(file)) {
            Optional<String> trouble = FileErrors.reading(part);
            if (trouble.isPresent()) {
                throw new BadFileException(trouble.get());
            }
            FileChannel channel = FileChannel.open(part);
            parts.add(new Part(part.toString(), channel, channel.size()));
        }
    }

    /** Whether a file is only one of those that a manifest beside it names. */
    public static boolean isPartOfMore(Path file) throws IOException {
        return Files.isRegularFile(file)
                && file.toString().matches("(?s).*\\.\\d+\\.(base|incr)\\.(rdb|aof)")
                && !AofManifest.in(file.toAbsolutePath().resolveSibling("")).isEmpty();
    }

    /** As Redis does, it prefers append-only files to a snapshot. */
    private static Path chosenIn(Path folder) throws IOException {
        List<Path> manifests = new ArrayList<>(AofManifest.in(folder));
        manifests.addAll(AofManifest.in(folder.resolve("appendonlydir")));
        if (manifests.size() > 1) {
            throw new BadFileException(folder + " has several manifests. Name one of " + manifests);
        }
        return Stream.concat(
                        manifests.stream(),
                        Stream.of("appendonly.aof", "dump.rdb").map(folder::resolve))
                .filter(Files::exists)
                .findFirst()
                .orElseThrow(() -> new BadFileException(
                        folder + " has no manifest of append-only files, no appendonly.aof and no dump.rdb"));
    }

    /** Takes what can be read only once. It is kept in a temporary file, which vanishes with the process. */
    public void copy(String name, InputStream pipe) throws IOException {
        FileChannel channel = FileChannel.open(
                Files.createTempFile("dotkv-import", null),
                StandardOpenOption.READ,
                StandardOpenOption.WRITE,
                StandardOpenOption.DELETE_ON_CLOSE);
        parts.add(new Part(name, channel, Long.MAX_VALUE));
        parts.set(parts.size() - 1, new Part(name, channel, pipe.transferTo(Channels.newOutputStream(channel))));
    }

    public List<String> names() {
        return Lists.transform(parts, Part::name);
    }

    public long sizeBytes() {
        return parts.stream().mapToLong(Part::sizeBytes).sum();
    }

    /**
     * Passes on the items of the snapshot, and then the commands.
     *
     * @param commands null to end after the snapshot
     * @return a sentence if the last command or transaction is cut, as after a crash
     * @throws BadFileException whose message is a sentence with the name of the file
     */
    public Optional<String> walk(Items items, @Nullable Consumer<LoggedCommand> commands) throws IOException {
        readBytes = 0;
        Optional<String> cut = Optional.empty();
        for (Part part : commands == null ? parts.subList(0, 1) : parts) {
            if (cut.isPresent()) {
                throw new BadFileException(cut.get());
            }
            try {
                OptionalLong wholeBytes = walk(part, items, commands);
                cut = wholeBytes.stream()
                        .mapToObj(bytes -> part.name + " is cut within the command or transaction at byte " + bytes)
                        .findFirst();
            } catch (BadFileException bad) {
                throw new BadFileException(part.name + " " + bad.getMessage());
            } catch (BadLine packed) {
                throw new BadFileException(part.name + " cannot be read: " + packed.why());
            } catch (EOFException _) {
                throw new BadFileException(part.name + " " + UnpackedInput.cutAfter(part.sizeBytes));
            } catch (ZipException bad) {
                throw new BadFileException(part.name + " is damaged: gzip says " + bad.getMessage());
            }
        }
        return cut;
    }

    private OptionalLong walk(Part part, Items items, @Nullable Consumer<LoggedCommand> commands)
            throws IOException, BadLine {
        try (BufferedInputStream in = new BufferedInputStream(
                new UnpackedInput(TextInput.unpacked(new PartInput(part)).asUtf8(Optional.empty()), part.sizeBytes))) {
            byte[] head = headOf(in);
            if (RdbFile.begins(head) && part.equals(parts.getFirst())) {
                RdbFile file = RdbFile.open(in);
                for (RdbItem item = file.next(); item != null; item = file.next()) {
                    items.take(item, file);
                }
                return commands == null ? OptionalLong.empty() : walkRest(part, file, commands);
            } else if (parts.size() == 1
                    && !AofReader.begins(head)
                    && (head.length > 0 || !part.name.endsWith(".aof"))) {
                throw new BadFileException(
                        head.length == 0
                                ? "is empty"
                                : "is no RDB file and no append-only file of Redis. For lines of text, use dotkv load");
            }
            return commands == null ? OptionalLong.empty() : new AofReader(in, 0).read(commands);
        }
    }

    private OptionalLong walkRest(Part part, RdbFile file, Consumer<LoggedCommand> commands) throws IOException {
        BufferedInputStream rest = new BufferedInputStream(file.rest());
        SnapshotTail tail = file.isBaseOfLog() || part.name.endsWith(".aof")
                ? SnapshotTail.COMMANDS
                : SnapshotTail.of(headOf(rest), file.position());
        if (tail == SnapshotTail.OTHER) {
            ignored = Optional.of(part.name + " goes on after its snapshot, at byte " + file.position()
                    + ". Those bytes are ignored, as Redis ignores them.");
        }
        return tail == SnapshotTail.COMMANDS
                ? new AofReader(rest, file.position()).read(commands)
                : OptionalLong.empty();
    }

    /** A sentence if a walk through the commands has found other bytes after the snapshot. */
    public Optional<String> ignored() {
        return ignored;
    }

    /** Which kind of file an input is, if it is one of Redis. The stream is left where it was. */
    public static Optional<String> kindOf(BufferedInputStream in) throws IOException {
        byte[] line = TextInput.firstLine(in).toByteArray();
        if (RdbFile.begins(line) && (line.length == RdbFile.HEADER_BYTES || isBinary(line[RdbFile.HEADER_BYTES]))) {
            return Optional.of("an RDB file");
        }
        String text = new String(line, StandardCharsets.ISO_8859_1).strip();
        if (text.matches("file \\S.* seq \\d+ type [bih]( \\w+ \\d+)*")) {
            return Optional.of("the manifest of the append-only files");
        }
        return text.matches("\\*\\d+|#TS:\\d+") && AofReader.begins(headOf(in))
                ? Optional.of("an append-only file")
                : Optional.empty();
    }

    /** The header is followed by an opcode or by the type of a value. */
    private static boolean isBinary(byte first) {
        return Byte.toUnsignedInt(first) >= 0xf0 || (first >= 0 && first < ' ' && first != '\t' && first != '\r');
    }

    private static byte[] headOf(BufferedInputStream in) throws IOException {
        in.mark(HEAD_BYTES);
        byte[] head = in.readNBytes(HEAD_BYTES);
        in.reset();
        return head;
    }

    /** The bytes that a file had when it was opened. */
    private final class PartInput extends InputStream {
        private final Part part;
        private long position;

        PartInput(Part part) {
            this.part = part;
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
        }

        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
            int wanted = (int) Math.min(length, part.sizeBytes - position);
            if (wanted == 0) {
                return length == 0 ? 0 : -1;
            }
            int count = part.channel.read(ByteBuffer.wrap(bytes, offset, wanted), position);
            if (count < 0) {
                throw new BadFileException("became shorter while it was read");
            }
            position += count;
            readBytes += count;
            progress.accept(readBytes);
            return count;
        }
    }

    @Override
    public void close() {
        for (Part part : parts) {
            try {
                part.channel.close();
            } catch (IOException _) {
                // Nothing was written that could be lost.
            }
        }
    }
}
