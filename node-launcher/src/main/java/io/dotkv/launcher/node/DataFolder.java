package io.dotkv.launcher.node;

import io.dotkv.kernel.system.PrivateFiles;
import io.dotkv.storage.api.provider.EngineProvider;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks the data folder of a node before any layer opens it. The folder belongs to the engine that made it. Only the
 * user who runs the node may read the folder, because it holds all values and the key of the cluster.
 */
final class DataFolder {
    private static final Logger LOG = LoggerFactory.getLogger(DataFolder.class);

    private final NodeSettings settings;

    private DataFolder(NodeSettings settings) {
        this.settings = settings;
    }

    /**
     * Checks the folder, creates it if it is missing, and makes it private.
     *
     * @throws IOException if the folder cannot be created, or was made by another engine or a later release. In the
     *     last two cases nothing was touched
     */
    static void prepare(NodeSettings settings) throws IOException {
        check(settings);
        new DataFolder(settings).makePrivate();
    }

    /** Refuses a folder of another engine or a later release, and changes nothing. */
    static void check(NodeSettings settings) throws IOException {
        FolderFormat.check(settings.data());
        if (settings.runs(Service.STORAGE)) {
            new DataFolder(settings).checkEngine();
        }
    }

    private void checkEngine() throws IOException {
        EngineProvider chosen = settings.storage().engine();
        for (EngineProvider other : EngineProvider.all()) {
            if (!other.name().equals(chosen.name()) && other.owns(NodeSettings.storageIn(settings.data()))) {
                throw belongsTo(other.name());
            }
        }
        // A storage keeps its identity in a separate file only if its engine is durable. So that file shows that a
        // durable engine has made the folder, even if the engine's own files are lost and the loop has found no owner.
        // The engine is then unknown, and the message names the default one.
        if (!chosen.isDurable() && Files.exists(NodeSettings.identityIn(settings.data()))) {
            throw belongsTo(EngineProvider.DEFAULT);
        }
    }

    private IOException belongsTo(String engine) {
        return new IOException("the data folder " + settings.data() + " belongs to a node with --engine " + engine
                + ", and was to be used with --engine "
                + settings.storage().engine().name()
                + ". Nothing was changed. Start the node with --engine " + engine
                + " (does DOTKV_ENGINE name another?), or give it another --data folder");
    }

    private void makePrivate() throws IOException {
        Path data = settings.data();
        PrivateFiles.createFolders(data);
        try {
            // The engine makes its files readable by all, but other users cannot reach files in a private folder.
            boolean hadOpenData = !isEmpty(data) && PrivateFiles.isOpenToOthers(data);
            int tightened = PrivateFiles.tighten(data);
            if (hadOpenData) {
                LOG.info(
                        "Other users of this machine had access to {} files and folders in {}; their "
                                + "permissions were removed.",
                        tightened,
                        data);
            }
        } catch (IOException e) {
            LOG.warn("Other users of this machine may have access to the data in {}: {}", data, e.toString());
        }
    }

    private static boolean isEmpty(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.findAny().isEmpty();
        }
    }
}
