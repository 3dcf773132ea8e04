package io.dotkv.launcher;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import picocli.CommandLine.IVersionProvider;

/**
 * Which build this is: the version from the jar, and the commit from the file {@code COMMIT} of the distribution. The
 * commit is in no jar, so that the same sources give the same jars.
 */
final class ProgramVersion implements IVersionProvider {
    /** The program and its version. */
    static String release() {
        return "dotkv "
                + Objects.requireNonNullElse(
                        ProgramVersion.class.getPackage().getImplementationVersion(), "(not from a jar)");
    }

    /** The release, and the commit where it is known. */
    static String build() {
        return release() + commit().map(commit -> " (commit " + commit + ")").orElse("");
    }

    private static Optional<String> commit() {
        String home = System.getProperty("dotkv.home");
        if (home == null) {
            return Optional.empty();
        }
        try {
            return Optional.of(Files.readString(Path.of(home, "COMMIT")).strip())
                    .filter(commit -> !commit.isEmpty());
        } catch (IOException notRecorded) {
            return Optional.empty();
        }
    }

    @Override
    public String[] getVersion() {
        return new String[] {build()};
    }
}
