package io.dotkv.transfer;

import com.google.common.collect.Iterables;
import com.google.common.collect.Iterators;
import io.dotkv.cli.api.Console;
import io.dotkv.cli.api.DisplayText;
import io.dotkv.cli.api.ExitCode;
import io.dotkv.cli.format.PageCursor;
import io.dotkv.cli.format.Progress;
import io.dotkv.cli.format.TypeNames;
import io.dotkv.client.DotKv;
import io.dotkv.client.admin.backup.BackupListener;
import io.dotkv.client.admin.backup.RowsOfInstant;
import io.dotkv.client.call.Consistency;
import io.dotkv.client.call.DotKvException;
import io.dotkv.client.call.ErrorCode;
import io.dotkv.client.call.RefusedException;
import io.dotkv.client.data.Bytes;
import io.dotkv.client.data.Codec;
import io.dotkv.client.data.DatabaseCodec;
import io.dotkv.commands.CommandException;
import io.dotkv.commands.rdb.RdbFileWriter;
import io.dotkv.commands.rdb.RdbItem;
import io.dotkv.commands.rdb.RdbVersion;
import io.dotkv.commands.rdb.SavedKeys;
import io.dotkv.commands.verbs.MemoryValue;
import io.dotkv.kernel.DatabaseKeys;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.collections.Element;
import io.dotkv.kernel.collections.Kind;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Writes a dump in RDB, the snapshot format of Redis, and tells the user what the file lacks. One thread. */
final class RdbDump implements AutoCloseable {

    private static final int SHOWN = 10;

    /** It outlasts a takeover. */
    private static final Duration PATIENCE = Duration.ofSeconds(5);

    private final DotKv db;
    private final RedisView view;
    private final RdbVersion version;
    private final Progress progress;
    private final RdbFileWriter file;
    private final Console console;
    private final List<String> missing = new ArrayList<>();

    /** By the number of a database, the prefix of the stored keys that are wanted of the instant. */
    private final Map<Integer, io.dotkv.kernel.Bytes> prefixes = new HashMap<>();

    private @Nullable RowsOfInstant instant;
    private long keys;
    private long conflicts;
    private long incomplete;
    private long withoutFieldExpiries;
    private boolean isFinished;

    RdbDump(DotKv db, Consistency level, RdbVersion version, Console console) {
        this.db = db;
        this.view = new RedisView(db, level);
        this.version = version;
        this.console = console;
        this.progress = new Progress(console);
        this.file = new RdbFileWriter(version, piece -> console.bytes().write(piece.array(), 0, piece.length()));
    }

    /**
     * Writes the function libraries if they are wanted. They are read in any case: a node that is too old for the dump
     * refuses that read, so the dump fails before anything is written.
     */
    void begin(boolean takesFunctions) {
        List<Bytes> libraries = libraries();
        if (takesFunctions && version.hasFunctions()) {
            libraries.forEach(source -> file.library(RecordCodec.stored(source)));
        } else if (takesFunctions && !libraries.isEmpty()) {
            missing.add("the functions were skipped: they need RDB version 10 or later.");
        }
    }

    /** The function libraries. A cluster has none until all its nodes run a release that supports functions. */
    private List<Bytes> libraries() {
        try {
            return db.admin().transfer().libraries();
        } catch (RefusedException refused) {
            if (refused.reason().equals("UPGRADE_UNFINISHED")) {
                return List.of();
            }
            throw refused;
        }
    }

    /**
     * Has the ordinary keys read at one instant, if the cluster and the user's role allow that. Otherwise it says why
     * not.
     */
    void beginInstant() {
        BackupListener listener = new BackupListener() {
            @Override
            public void withoutInstant(String why) {
                progress.say("the keys are read at different moments, so a transaction can be torn: " + why + ".");
            }
        };
        try {
            instant = db.admin()
                    .backups()
                    .withListener(listener)
                    .beginInstant(PATIENCE)
                    .orElse(null);
        } catch (DotKvException failure) {
            listener.withoutInstant(
                    failure.code() == ErrorCode.PERMISSION_DENIED
                            ? "an instant needs the role operate"
                            : String.valueOf(failure.getMessage()).replaceFirst("\\.$", ""));
        }
    }

    /**
     * Writes one database of a dump of all databases. The database in which Redis clients see the strict keys gets
     * those keys. Its ordinary keys, which these clients cannot see, are written only if there are no strict keys,
     * because Redis cannot load a file that has one name twice.
     *
     * @param prefix the prefix of the ordinary keys that are read
     */
    void writeAsRedisShows(int number, Bytes prefix, PageCursor<DumpEntry> ordinary, PageCursor<DumpEntry> strict)
            throws IOException {
        try {
            long before = keys;
            if (number != 0 && isStrict(number, prefix)) {
                writeStrict(number, strict);
            }
            if (keys == before) {
                write(number, prefix, ordinary);
            } else if (Iterators.any(ordinary, page -> !page.isEmpty())) {
                missing.add("database " + number
                        + " has the strict keys. Its hidden ordinary keys were skipped: dump them with --database "
                        + number + ".");
            }
        } catch (RefusedException refused) {
            if (number == 0 || refused.code() != ErrorCode.PERMISSION_DENIED) {
                throw refused;
            }
            missing.add("database " + number + " was skipped: you may not read it.");
        }
    }

    private boolean isStrict(int number, Bytes prefix) {
        Bytes name = prefix.size()
                        > Codec.binary().inDatabase(number).encode(Bytes.EMPTY).size()
                ? prefix
                : prefix.concat(Bytes.of("any"));
        return db.collections(Codec.binary(), Codec.binary()).isHidden(name);
    }

    /** Writes the ordinary keys of one chosen database, and says so if Redis clients see other keys there. */
    void writeOrdinary(int number, Bytes prefix, PageCursor<DumpEntry> scan) throws IOException {
        write(number, prefix, scan);
        if (number != 0 && isStrict(number, prefix)) {
            progress.say("Redis clients see the strict keys in database " + number + ". Dump those with --strict.");
        }
    }

    /** Writes the ordinary keys of a database. Those of an instant follow at the {@link #finish}, in one pass. */
    private void write(int number, Bytes prefix, PageCursor<DumpEntry> scan) throws IOException {
        if (instant != null) {
            prefixes.put(number, RecordCodec.stored(prefix));
            return;
        }
        while (scan.hasNext()) {
            List<DumpEntry> page = scan.next().stream()
                    .filter(entry -> !entry.content().isEmpty())
                    .toList();
            page.forEach(this::noteLosses);
            view.read(page, this::write);
        }
    }

    private void write(RowsOfInstant rows) throws IOException {
        try (SavedKeys saved =
                new SavedKeys(rows.time().toEpochMilli(), TemporaryFile::new, this::isWanted, this::write)) {
            rows.read(row -> saved.add(new Key(RecordCodec.stored(row.key())), LocalScan.row(row)));
            saved.finish();
        }
    }

    private boolean isWanted(Key stored) {
        io.dotkv.kernel.Bytes prefix = prefixes.get(DatabaseKeys.databaseOf(stored));
        return prefix != null && stored.bytes().startsWith(prefix);
    }

    private void write(SavedKeys.Shown shown) {
        Bytes key = LocalScan.bytes(shown.stored().bytes());
        DumpEntry entry = LocalScan.entry(key, shown.live(), null);
        if (entry.content().isEmpty()) {
            return;
        }
        noteLosses(entry);
        if (shown.kind() != null && RedisView.isReadable(entry)) {
            write(key, shown.kind(), shown.expiresMillis(), shown.elements());
        }
    }

    private void noteLosses(DumpEntry entry) {
        conflicts += entry.plainValues().size() > 1 ? 1 : 0;
        if (!RedisView.showsAll(entry)) {
            lacks(
                    entry.key(),
                    "was skipped in whole or in part: Redis clients do not see all of its types "
                            + TypeNames.of(entry.content().types()));
        }
    }

    /** Writes strict keys. A strict key stores a whole collection as one value. */
    void writeStrict(int number, PageCursor<DumpEntry> scan) {
        while (scan.hasNext()) {
            for (DumpEntry entry : scan.next()) {
                MemoryValue value = MemoryValue.decode(
                        RecordCodec.stored(entry.plainValues().getFirst()),
                        entry.expiryOfValue(0).map(Instant::toEpochMilli).orElse(0L),
                        io.dotkv.kernel.Bytes.EMPTY);
                Kind kind = value.kind();
                Iterable<Element> live = value.elementsAt(System.currentTimeMillis());
                if (kind != null && !Iterables.isEmpty(live)) {
                    write(
                            new RdbItem.RdbKey(number, RecordCodec.stored(entry.key()), value.expiresMillis(), kind),
                            live);
                }
            }
        }
    }

    private void write(Bytes key, Kind kind, long expiresMillis, Iterable<Element> elements) {
        write(
                new RdbItem.RdbKey(
                        DatabaseCodec.databaseOf(key),
                        RecordCodec.stored(DatabaseCodec.nameOf(key)),
                        expiresMillis,
                        kind),
                elements);
    }

    private void write(RdbItem.RdbKey key, Iterable<Element> elements) {
        try {
            withoutFieldExpiries += file.key(key, elements) ? 0 : 1;
            keys++;
        } catch (CommandException cannot) {
            lacks(
                    LocalScan.bytes(key.name()),
                    "was skipped: " + String.valueOf(cannot.getMessage()).replaceFirst("^ERR ", ""));
        }
        if (progress.isDue()) {
            progress.keys(keys, "written");
        }
    }

    private void lacks(Bytes key, String why) {
        if (++incomplete <= SHOWN) {
            progress.say(DisplayText.line(DatabaseCodec.nameOf(key)) + " " + why + ".");
        }
    }

    /** Ends the file, and returns the exit code. */
    int finish() throws IOException {
        if (instant != null) {
            write(instant);
        }
        file.finish();
        console.bytes().flush();
        isFinished = true;
        if (conflicts > 0) {
            progress.say(DisplayText.count(conflicts, "key has", "keys have")
                    + " several values, written concurrently; the one that Redis clients see was written.");
        }
        if (incomplete > 0) {
            missing.add(DisplayText.count(incomplete, "key is", "keys are")
                    + " missing or incomplete. --format jsonl holds all types.");
        }
        if (withoutFieldExpiries > 0) {
            missing.add(DisplayText.count(withoutFieldExpiries, "hash has", "hashes have")
                    + " fields that expire, and that stay for ever in RDB version " + version.number()
                    + ". Choose --rdb-version 80 for Valkey 9, or 12 for Redis 7.4 and later.");
        }
        missing.forEach(progress::say);
        return missing.isEmpty() ? ExitCode.OK : ExitCode.REFUSED;
    }

    @Override
    public void close() {
        if (instant != null) {
            instant.close();
        }
        progress.close();
        if (!isFinished) {
            console.say("the dump is incomplete, and no server loads it: it ended after "
                    + DisplayText.count(keys, "key", "keys") + ".");
        }
    }
}
