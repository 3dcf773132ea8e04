package io.dotkv.transfer.aof;

import io.dotkv.commands.Argument;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.collections.Element;
import io.dotkv.kernel.collections.Kind;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Steps of a replay in a temporary file, which are first added and then read. Only its owner may read the file, and it
 * vanishes when it is closed or the process ends. Failures are {@link StepFileException}s. One thread.
 */
final class StepFile implements AutoCloseable {

    private static final int COMMAND = 0;
    private static final int SNAPSHOT_KEY = 1;
    private static final int UNREAD_KEY = 2;

    private final Path folder;
    private final FileChannel channel;
    private final DataOutputStream out;
    private long steps;

    StepFile(Path folder) {
        this.folder = folder;
        try {
            this.channel = FileChannel.open(
                    Files.createTempFile(folder, "dotkv-import", null),
                    StandardOpenOption.READ,
                    StandardOpenOption.WRITE,
                    StandardOpenOption.DELETE_ON_CLOSE);
        } catch (IOException failure) {
            throw new StepFileException(folder, failure);
        }
        this.out = new DataOutputStream(new BufferedOutputStream(Channels.newOutputStream(channel)));
    }

    void add(ReplayStep step) {
        try {
            out.writeInt(step.database());
            switch (step) {
                case LoggedCommand command -> writeCommand(command);
                case ReplayStep.SnapshotKey key -> writeKey(key);
                case ReplayStep.UnreadKey key -> {
                    out.writeByte(UNREAD_KEY);
                    writeBytes(key.name());
                    out.writeUTF(key.why());
                }
            }
            steps++;
        } catch (IOException failure) {
            throw new StepFileException(folder, failure);
        }
    }

    private void writeCommand(LoggedCommand command) throws IOException {
        out.writeByte(COMMAND);
        out.writeInt(command.words().size());
        for (Bytes word : command.words()) {
            writeBytes(word);
        }
        out.writeBoolean(command.isWhole());
    }

    private void writeKey(ReplayStep.SnapshotKey key) throws IOException {
        out.writeByte(SNAPSHOT_KEY);
        writeBytes(key.name());
        out.writeUTF(key.kind().name());
        out.writeLong(key.expiresMillis());
        out.writeInt(key.elements().size());
        for (Element element : key.elements()) {
            writeBytes(element.name());
            writeBytes(element.rank());
            writeBytes(element.value());
        }
    }

    private void writeBytes(Bytes bytes) throws IOException {
        out.writeInt(bytes.length());
        out.write(bytes.array());
    }

    /** Passes on all steps in their order. It can be repeated. */
    void walk(Consumer<ReplayStep> taker) {
        try {
            out.flush();
            DataInputStream in =
                    new DataInputStream(new BufferedInputStream(Channels.newInputStream(channel.position(0))));
            for (long left = steps; left > 0; left--) {
                taker.accept(readStep(in));
            }
        } catch (IOException failure) {
            throw new StepFileException(folder, failure);
        }
    }

    private static ReplayStep readStep(DataInputStream in) throws IOException {
        int database = in.readInt();
        return switch (in.readUnsignedByte()) {
            case COMMAND -> readCommand(database, in);
            case SNAPSHOT_KEY ->
                new ReplayStep.SnapshotKey(
                        database, readBytes(in), Kind.valueOf(in.readUTF()), in.readLong(), readElements(in));
            case UNREAD_KEY -> new ReplayStep.UnreadKey(database, readBytes(in), in.readUTF());
            default -> throw new IOException("a file is damaged");
        };
    }

    private static LoggedCommand readCommand(int database, DataInputStream in) throws IOException {
        List<Bytes> words = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            words.add(readBytes(in));
        }
        return new LoggedCommand(database, Argument.option(words.getFirst()), words, in.readBoolean());
    }

    private static List<Element> readElements(DataInputStream in) throws IOException {
        List<Element> elements = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            elements.add(new Element(readBytes(in), readBytes(in), readBytes(in)));
        }
        return elements;
    }

    private static Bytes readBytes(DataInputStream in) throws IOException {
        byte[] bytes = new byte[in.readInt()];
        in.readFully(bytes);
        return Bytes.wrap(bytes);
    }

    @Override
    public void close() {
        try {
            channel.close();
        } catch (IOException _) {
            // Nobody needs the content any more.
        }
    }
}
