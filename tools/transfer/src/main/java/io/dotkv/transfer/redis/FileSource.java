package io.dotkv.transfer.redis;

import com.google.common.collect.SetMultimap;
import io.dotkv.cli.api.Console;
import io.dotkv.cli.api.DisplayText;
import io.dotkv.cli.api.ExitCode;
import io.dotkv.cli.api.FileErrors;
import io.dotkv.cli.format.Progress;
import io.dotkv.client.data.Bytes;
import io.dotkv.client.data.DatabaseCodec;
import io.dotkv.commands.Glob;
import io.dotkv.commands.rdb.BadFileException;
import io.dotkv.commands.rdb.RdbFile;
import io.dotkv.commands.rdb.RdbItem;
import io.dotkv.commands.rdb.ValueSize;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.collections.Element;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.transfer.TransferReport;
import io.dotkv.transfer.aof.LogReplay;
import io.dotkv.transfer.aof.LogSurvey;
import io.dotkv.transfer.aof.LoggedKey;
import io.dotkv.transfer.aof.RedisFiles;
import io.dotkv.transfer.aof.StepFileException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * An RDB file, or append-only files. They are read once before anything is written, because the checksum is at the end.
 * The keys that no logged command changes then stream from the snapshot, and a {@link LogReplay} gives the others.
 */
final class FileSource implements ImportSource {

    private static final Path STANDARD_INPUT = Path.of("-");

    private final Path path;
    private final FileOptions options;
    private final ImportScope scope;
    private final Console console;
    private final RedisFiles files = new RedisFiles(this::showProgress);
    private final io.dotkv.kernel.Bytes pattern;
    private final SortedMap<Integer, Long> leftOut = new TreeMap<>();
    private LogSurvey log = new LogSurvey(0);
    private Optional<String> damage = Optional.empty();
    private LongConsumer progress = _ -> {};
    private BiPredicate<Integer, Bytes> isWanted = (_, _) -> true;
    private Optional<Bytes> firstWithMemberExpiries = Optional.empty();
    private long keysWithMemberExpiries;
    private long expectedKeys;
    private int selected = -1;

    FileSource(Path path, FileOptions options, ImportScope scope, Console console) {
        this.path = path;
        this.options = options;
        this.scope = scope;
        this.console = console;
        this.pattern = io.dotkv.kernel.Bytes.utf8(scope.pattern());
    }

    private void showProgress(long readBytes) {
        progress.accept(readBytes);
    }

    @Override
    public long survey() {
        try (Progress line = new Progress(console)) {
            open();
            long sizeBytes = files.sizeBytes();
            progress = bytes -> {
                if (line.isDue()) {
                    line.show(bytes, sizeBytes, TransferReport.percent(bytes, sizeBytes) + "checked");
                }
            };
            log = new LogSurvey(sizeBytes);
            check();
            return log.changesKeys() ? 0 : expectedKeys;
        } catch (IOException failure) {
            throw unreadable(failure);
        }
    }

    private void open() throws IOException {
        if (path.equals(STANDARD_INPUT)) {
            files.copy("the standard input", console.in());
            return;
        }
        files.open(path);
        if (Files.isDirectory(path)) {
            scope.say().accept("the import reads " + String.join(", ", files.names()) + ".");
        } else if (RedisFiles.isPartOfMore(path)) {
            scope.say().accept(path + " is only one of the append-only files. Name their folder to import all.");
        }
    }

    private void check() throws IOException {
        Set<String> modules = new TreeSet<>();
        RedisFiles.Items items = (item, _) -> {
            switch (item) {
                case RdbItem.RdbKey key -> count(key.database(), key.name());
                case RdbItem.ForeignKey key -> count(key.database(), key.name());
                case RdbItem.MemberExpiries key -> noteMemberExpiries(key);
                case RdbItem.LibrarySource(var source) -> log.addLibrary(source);
                case RdbItem.ModuleData(String module) -> modules.add(module);
            }
        };
        try {
            damage = files.walk(items, log);
        } catch (BadFileException bad) {
            String why = String.valueOf(bad.getMessage());
            if (!options.salvages()) {
                boolean hasKeys = expectedKeys > 0 || log.changesKeys();
                throw new BadFileException(why + (hasKeys ? ". --salvage imports the keys that can be read" : ""));
            }
            damage = Optional.of(why);
        }
        files.ignored().ifPresent(scope.say());
        if (!modules.isEmpty()) {
            scope.say().accept("the source has data of the modules " + modules + ", which an import leaves out.");
        }
    }

    private void noteMemberExpiries(RdbItem.MemberExpiries key) {
        if (isTaken(key.database()) && matches(key.name()) && keysWithMemberExpiries++ == 0) {
            firstWithMemberExpiries = Optional.of(Bytes.copyOf(key.name().array()));
        }
    }

    private void count(int database, io.dotkv.kernel.Bytes name) {
        log.addDatabase(database);
        expectedKeys += isTaken(database) && matches(name) ? 1 : 0;
    }

    private boolean isTaken(int database) {
        return scope.allDatabases() ? database < DatabaseCodec.COUNT : database == options.database();
    }

    private boolean matches(io.dotkv.kernel.Bytes name) {
        return scope.pattern().equals("*") || Glob.matches(pattern, name);
    }

    private SourceException unreadable(IOException failure) {
        return failure instanceof BadFileException
                ? new SourceException(ExitCode.REFUSED, String.valueOf(failure.getMessage()))
                : new SourceException(
                        ExitCode.UNAVAILABLE,
                        path + " cannot be read: " + failure.getMessage() + FileErrors.behind(failure));
    }

    @Override
    public void read(Importer importer) {
        readKeys(importer);
        if (scope.withFunctions()) {
            log.libraries().forEach((name, source) -> importer.addLibrary(name, Bytes.copyOf(source.array())));
        } else if (!log.libraries().isEmpty()) {
            importer.say(ImportScope.WITHOUT_FUNCTIONS);
        }
        tellWhatIsMissing(importer);
    }

    /** A file has no index, so it is walked again. */
    @Override
    public void readAgain(SetMultimap<Integer, Bytes> keys, Importer importer) {
        isWanted = keys::containsEntry;
        readKeys(importer);
    }

    private void readKeys(Importer importer) {
        progress = _ -> {
            if (importer.isStopped()) {
                throw new SourceException(ExitCode.UNAVAILABLE, "the import has stopped");
            }
            importer.showProgress();
        };
        try {
            readUnchanged(importer);
            readChanged(importer);
        } catch (IOException failure) {
            throw unreadable(failure);
        } catch (OutOfMemoryError _) {
            throw new SourceException(
                    ExitCode.INTERNAL,
                    "a key that the log changes does not fit into memory. Rewrite the log with BGREWRITEAOF, or give the command more with DOTKV_JAVA_OPTS=-Xmx8g");
        }
    }

    private void readUnchanged(Importer importer) throws IOException {
        try {
            var _ = files.walk((item, file) -> take(item, file, importer), null);
        } catch (BadFileException bad) {
            if (damage.isEmpty()) {
                throw bad;
            }
        }
    }

    private void take(RdbItem item, RdbFile file, Importer importer) throws IOException {
        if (item instanceof RdbItem.ForeignKey key && isUnchanged(key.database(), key.name(), importer)) {
            importer.skip(
                    Bytes.copyOf(key.name().array()),
                    new NotImported(NotImported.Why.TYPE, "DotKV has no type " + key.type()));
        } else if (item instanceof RdbItem.RdbKey key && isUnchanged(key.database(), key.name(), importer)) {
            FileKey pages = begin(key.name(), key.kind(), key.expiresMillis(), importer);
            if (pages != null) {
                pages.read(elements -> readValue(file, elements));
            }
        }
    }

    private boolean isUnchanged(int database, io.dotkv.kernel.Bytes name, Importer importer) {
        OptionalInt place = log.placeOf(database);
        return place.isPresent() && !log.changes(name) && selects(place.getAsInt(), name, importer);
    }

    /** Whether a key is imported. If so, the importer is at its database. */
    private boolean selects(int database, io.dotkv.kernel.Bytes name, Importer importer) {
        if (!matches(name) || !isWanted.test(database, Bytes.copyOf(name.array()))) {
            return false;
        } else if (!isTaken(database)) {
            leftOut.merge(database, 1L, Long::sum);
            return false;
        }
        try {
            if (database != selected) {
                importer.select(database);
                selected = database;
            }
            return true;
        } catch (InterruptedException _) {
            throw SourceException.interrupted();
        }
    }

    /** Null for a key that has expired, or whose name no key can have. */
    private static @Nullable FileKey begin(
            io.dotkv.kernel.Bytes name, Kind kind, long expiresMillis, Importer importer) {
        Bytes key = Bytes.copyOf(name.array());
        if (expiresMillis != 0 && expiresMillis <= System.currentTimeMillis()) {
            importer.vanished(key);
        } else if (name.length() > Key.MAX_STRICT_BYTES) {
            importer.skip(
                    key,
                    new NotImported(
                            NotImported.Why.TOO_LARGE,
                            "its name has " + name.length() + " bytes, more than " + Key.MAX_STRICT_BYTES));
        } else if (name.isEmpty() || name.startsWith(Key.RESERVED)) {
            importer.skip(
                    key,
                    new NotImported(NotImported.Why.REFUSED, "its name is " + (name.isEmpty() ? "empty" : "reserved")));
        } else {
            return new FileKey(importer, key, kind, expiresMillis);
        }
        return null;
    }

    private static Optional<NotImported> readValue(RdbFile file, Consumer<Element> elements) throws IOException {
        ValueSize size = file.readValueInParts(ThreadLocalRandom.current().nextLong(), elements);
        return size.isWhole()
                ? Optional.empty()
                : Optional.of(new NotImported(
                        NotImported.Why.TOO_LARGE,
                        "a value has " + size.largestBytes() + " bytes, more than any node takes"));
    }

    private void readChanged(Importer importer) throws IOException {
        Path folder = Path.of(System.getProperty("java.io.tmpdir"));
        try (LogReplay replay = new LogReplay(files, log, Runtime.getRuntime().maxMemory() / 2, folder)) {
            while (replay.hasNext()) {
                showProgress(files.sizeBytes());
                copyRound(replay, importer);
            }
        } catch (StepFileException failure) {
            throw new SourceException(ExitCode.UNAVAILABLE, String.valueOf(failure.getMessage()));
        }
    }

    private void copyRound(LogReplay replay, Importer importer) throws IOException {
        for (var database : replay.next(damage.isPresent()).entrySet()) {
            for (var key : database.getValue().entrySet()) {
                if (!importer.isStopped() && selects(database.getKey(), key.getKey(), importer)) {
                    copy(key.getKey(), key.getValue(), importer);
                }
            }
        }
    }

    private static void copy(io.dotkv.kernel.Bytes name, LoggedKey key, Importer importer) throws IOException {
        key.loss()
                .ifPresent(why ->
                        importer.skip(Bytes.copyOf(name.array()), new NotImported(NotImported.Why.UNREADABLE, why)));
        Kind kind = key.kind();
        FileKey pages = kind == null ? null : begin(name, kind, key.expiresMillis(), importer);
        if (pages != null) {
            pages.read(elements -> {
                key.elements().forEach(elements);
                return Optional.empty();
            });
        }
    }

    private void tellWhatIsMissing(Importer importer) {
        leftOut.forEach((database, keys) -> {
            String start = "database " + database + " of the source has " + DisplayText.count(keys, "key", "keys");
            if (scope.allDatabases()) {
                importer.missing(
                        start + ", and DotKV has only 0 to 15. Import it with --source-database and --database");
            } else {
                importer.say(start + ", which this import leaves out.");
            }
        });
        firstWithMemberExpiries.ifPresent(
                first -> importer.missing("the expiries that KeyDB's EXPIREMEMBER has given to "
                        + "the fields or members of " + DisplayText.count(keysWithMemberExpiries, "key", "keys")
                        + ", such as "
                        + DisplayText.line(first)
                        + ", were not imported. These fields and members stay until they are deleted"));
        log.doubts().forEach(importer::missing);
        damage.ifPresent(why -> importer.missing(why + ". What could be read before that is imported"));
    }

    @Override
    public void close() {
        files.close();
    }
}
