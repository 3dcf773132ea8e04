package io.dotkv.launcher.node;

import io.dotkv.kernel.encoding.ByteReader;
import io.dotkv.kernel.encoding.ByteWriter;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.kernel.encoding.NewerFormatException;
import io.dotkv.kernel.system.DurableFile;
import io.dotkv.storage.identity.FileIdentityStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The format of a data folder: one number for all encodings in it. A node reads the number before any layer opens the
 * folder, because a layer treats a row or record that it cannot decode as damaged, and repairs it.
 *
 * <p>The storage and the cluster layer can run in different processes, so each has the number in its own subfolder.
 *
 * <p>Folders of the formats 1 and 2 have no such number, and the releases that write those formats do not look for it.
 * They check only the version of the file in which the storage keeps its identity. So {@link #raise} also raises the
 * version of that file, which makes those releases refuse the folder.
 */
final class FolderFormat {
    /** A release raises this number if it writes anything to disk that the release before cannot read. */
    static final int CURRENT = 9;

    private static final List<Service> LAYERS = List.of(Service.STORAGE, Service.CLUSTER);
    private static final int FILE_FORMAT = 1;

    private FolderFormat() {}

    /** @throws IOException if a later release has used the folder. Nothing is changed */
    static void check(Path data) throws IOException {
        for (Service layer : LAYERS) {
            long format = read(file(data, layer));
            if (format > CURRENT) {
                throw new IOException("the data folder " + data + " has the newer format " + format
                        + ", and this version reads formats up to " + CURRENT + ". Nothing was changed. "
                        + NewerFormatException.ADVICE);
            }
        }
    }

    /** Whether the subfolder of the cluster layer already has the format of this release. */
    static boolean isCurrent(Path data) throws IOException {
        return read(file(data, Service.CLUSTER)) == CURRENT;
    }

    /** Records the current format for the layers of this process, before they write anything in that format. */
    static void raise(NodeSettings settings) throws IOException {
        for (Service layer : LAYERS) {
            DurableFile file = file(settings.data(), layer);
            if (settings.runs(layer) && read(file) < CURRENT) {
                ByteWriter writer = new ByteWriter(1);
                writer.writeVarint(CURRENT);
                file.write(writer.toByteArray());
            }
        }
        if (settings.runs(Service.STORAGE) && settings.storage().engine().isDurable()) {
            new FileIdentityStore(NodeSettings.identityIn(settings.data()), false).raiseFormat();
        }
    }

    private static DurableFile file(Path data, Service layer) {
        return new DurableFile(data.resolve(layer.toString()).resolve("format"), FILE_FORMAT);
    }

    /** The format in a file; 0 if there is no file. Bytes after the number are ignored, for use by later releases. */
    private static long read(DurableFile file) throws IOException {
        Optional<byte[]> content = file.read();
        try {
            return content.isEmpty() ? 0 : new ByteReader(content.get()).readVarint();
        } catch (MalformedException e) {
            throw file.damaged(String.valueOf(e.getMessage()));
        }
    }
}
