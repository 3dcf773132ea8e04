package io.dotkv.cli.shell;

import com.google.common.base.Utf8;
import io.dotkv.cli.api.Console;
import io.dotkv.kernel.system.PrivateFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jline.reader.impl.history.DefaultHistory;

/** A history whose file only its owner can read, and which does not get lines that may hold a secret. */
final class PrivateHistory extends DefaultHistory {
    static final int FILE_LINES = 1000;

    private static final int LONGEST_LINE = 4096;

    /**
     * Words that stand beside secrets, URLs with a login, and runs of characters as long as those of a token, a JWT or
     * a key.
     */
    private static final Pattern SECRET =
            Pattern.compile("(?i)passw|secret|token(?!-file)|credential|api.?key|private.?key|://.*@|[\\w+=-]{40}");

    /** The file, which is made if it is missing; nothing where none can be written. */
    static Optional<Path> file(Console console) {
        Optional<Path> folder = console.userFolder("XDG_STATE_HOME", ".local/state");
        if (folder.isEmpty()) {
            return Optional.empty();
        }
        Path file = folder.get().resolve("history");
        try {
            PrivateFiles.createFolders(folder.get());
            PrivateFiles.open(file).close();
            mend(file);
            return Optional.of(file);
        } catch (IOException unwritable) {
            console.say("the history is not kept, because " + file + " cannot be written.");
            return Optional.empty();
        }
    }

    /** A full disk can cut a character, and JLine would fail at it. */
    private static void mend(Path file) throws IOException {
        if (Files.isRegularFile(file)) {
            byte[] bytes = Files.readAllBytes(file);
            if (!Utf8.isWellFormed(bytes)) {
                Files.writeString(file, new String(bytes, StandardCharsets.UTF_8));
            }
        }
    }

    @Override
    public boolean isPersistable(Entry entry) {
        return entry.line().length() <= LONGEST_LINE
                && !SECRET.matcher(entry.line()).find();
    }
}
