package io.dotkv.engine.log;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.dotkv.engine.journal.EngineStack;
import io.dotkv.kernel.system.PrivateFiles;
import io.dotkv.storage.api.engine.CopyReason;
import io.dotkv.storage.api.engine.EngineException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/** Keeps copies of the engine's folder beside it. Segments and hint files are linked, so they take no room at first. */
record FolderCopies(Path folder) implements LogPorts.Copies {
    @Override
    public String keep(CopyReason reason) {
        Path copy = EngineStack.placeOfCopy(folder, reason);
        if (Files.exists(copy)) {
            return "a copy of the data of another time is kept in " + copy + " already";
        }
        try {
            Path unfinished = beside(".copying");
            if (Files.exists(unfinished)) {
                MoreFiles.deleteRecursively(unfinished, RecursiveDeleteOption.ALLOW_INSECURE);
            }
            copyTo(unfinished);
            Files.move(unfinished, copy, StandardCopyOption.ATOMIC_MOVE);
            sync(folder.toAbsolutePath().resolveSibling(""));
        } catch (IOException e) {
            throw new EngineException("cannot keep a copy in " + copy + ": " + e, e);
        }
        return "a copy of all data as it was is kept in " + copy + " until somebody deletes it";
    }

    private Path beside(String suffix) {
        return folder.resolveSibling(folder.getFileName() + suffix);
    }

    private void copyTo(Path copy) throws IOException {
        PrivateFiles.createFolders(copy);
        for (Path file : MoreFiles.listFiles(folder)) {
            String name = String.valueOf(file.getFileName());
            // A manifest is replaced as a whole, and never written again.
            boolean isOfLog = Segment.numberOf(name).isPresent() || name.equals(Manifest.NAME);
            if (isOfLog && !link(file, copy.resolve(name))) {
                sync(Files.copy(file, copy.resolve(name)));
            }
        }
        EngineStack.copyFiles(folder, copy);
    }

    /** False where the file system has no hard links. */
    private static boolean link(Path file, Path copy) {
        try {
            Files.createLink(copy, file);
            return true;
        } catch (IOException | UnsupportedOperationException e) {
            return false;
        }
    }

    private static void sync(Path path) throws IOException {
        try (FileChannel channel = FileChannel.open(path)) {
            channel.force(true);
        }
    }
}
