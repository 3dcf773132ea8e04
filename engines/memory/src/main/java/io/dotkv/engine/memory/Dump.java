package io.dotkv.engine.memory;

import io.dotkv.kernel.system.DurableFile;
import io.dotkv.storage.api.engine.Cursor;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.RebuildKeys;
import io.dotkv.storage.api.engine.View;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import java.util.zip.CheckedOutputStream;
import java.util.zip.Checksum;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The content of a map between a planned stop and the next start: a file with all keys and values in order, and a
 * marker with the length and the checksum of that file. The marker is written last, and emptied before the next write.
 * Without it the file means nothing.
 *
 * <pre>
 * file    (length of the key, length of the value, key, value)..., -1
 * marker  length of the file, its CRC-32C; or nothing
 * </pre>
 */
final class Dump {
    private static final Logger LOG = LoggerFactory.getLogger(Dump.class);
    private static final int MARKER_FORMAT = 1;
    private static final int BUFFER_BYTES = 64 << 10;
    private static final int END = -1;

    private final DurableFile marker;
    private final Path folder;
    private final Path file;

    /** @param folder where the file is */
    Dump(Path marker, Path folder) {
        this.marker = new DurableFile(marker, MARKER_FORMAT);
        this.folder = folder;
        this.file = folder.resolve("dump");
    }

    /** It is durable when this returns. */
    void save(View map) throws IOException {
        Checksum checksum = new CRC32C();
        try (FileOutputStream stream = new FileOutputStream(file.toFile());
                Cursor cursor = map.scan(new byte[0], RebuildKeys.endOfStorage())) {
            DataOutputStream out = new DataOutputStream(
                    new BufferedOutputStream(new CheckedOutputStream(stream, checksum), BUFFER_BYTES));
            while (cursor.next()) {
                byte[] value = cursor.value();
                out.writeInt(cursor.key().length);
                out.writeInt(value.length);
                out.write(cursor.key());
                out.write(value);
            }
            out.writeInt(END);
            out.flush();
            stream.getFD().sync();
        }
        try (FileChannel names = FileChannel.open(folder)) {
            names.force(true);
        }
        marker.write(markerOf(checksum));
    }

    /** Whether the last process has saved one, and it is whole. Logs why one is passed over. */
    boolean isValid() {
        try {
            Optional<DurableFile.Content> content =
                    marker.content().filter(any -> any.bytes().length() > 0);
            if (content.isEmpty()) {
                return false;
            } else if (content.get().isCopy()) {
                // The original may have been loaded, and its node may have acknowledged more.
                throw new IOException("it is a copy, which may be outdated");
            }
            Checksum checksum = new CRC32C();
            try (InputStream in = read(new CheckedInputStream(new FileInputStream(file.toFile()), checksum))) {
                in.transferTo(OutputStream.nullOutputStream());
            }
            if (!Arrays.equals(content.get().bytes().array(), markerOf(checksum))) {
                throw new IOException("its length or its checksum is wrong");
            }
            return true;
        } catch (IOException e) {
            LOG.warn("The data that the last stop saved in {} is not used: {}", folder, e.getMessage());
            return false;
        }
    }

    /** Puts a valid one into an empty map. */
    void load(Engine map) throws IOException {
        try {
            map.write(Engine.Batch.sorted(this::replay), false);
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    private void replay(Engine.Changes map) {
        try (DataInputStream in = read(new FileInputStream(file.toFile()))) {
            for (int keyBytes = in.readInt(); keyBytes != END; keyBytes = in.readInt()) {
                byte[] key = new byte[keyBytes];
                byte[] value = new byte[in.readInt()];
                in.readFully(key);
                in.readFully(value);
                map.put(key, value);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** No start loads it after this has returned. */
    void invalidate() throws IOException {
        marker.write(new byte[0]);
        Files.deleteIfExists(file);
    }

    private static DataInputStream read(InputStream stream) {
        return new DataInputStream(new BufferedInputStream(stream, BUFFER_BYTES));
    }

    private byte[] markerOf(Checksum checksum) throws IOException {
        return ByteBuffer.allocate(Long.BYTES + Integer.BYTES)
                .putLong(Files.size(file))
                .putInt((int) checksum.getValue())
                .array();
    }
}
