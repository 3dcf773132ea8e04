package io.dotkv.transfer.redis;

import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of an import that only files have. */
final class FileOptions {

    @Option(
            names = "--source-database",
            paramLabel = "NUMBER",
            description = "Of files, only this database. Default: 0 with --database or --strict, otherwise all.")
    private @Nullable Integer database;

    @Option(
            names = "--salvage",
            description = "Import what a damaged or cut file has before the damage. No checksum confirms these keys.")
    private boolean salvages;

    boolean isGiven() {
        return database != null || salvages;
    }

    boolean namesDatabase() {
        return database != null;
    }

    /** The one that is imported, unless all are. */
    int database() {
        return Objects.requireNonNullElse(database, 0);
    }

    boolean salvages() {
        return salvages;
    }
}
