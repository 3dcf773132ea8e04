package io.dotkv.transfer;

import static io.dotkv.cli.api.UsageException.refuse;

import io.dotkv.cli.api.ConsoleCommand;
import io.dotkv.cli.api.DisplayText;
import io.dotkv.cli.api.ExitCode;
import io.dotkv.cli.api.LevelOption;
import io.dotkv.cli.api.UsageException;
import io.dotkv.cli.format.PageCursor;
import io.dotkv.cli.input.BadLine;
import io.dotkv.cli.option.ClientOptions;
import io.dotkv.cli.option.DatabaseOption;
import io.dotkv.cli.option.PrefixOption;
import io.dotkv.cli.option.StrictOption;
import io.dotkv.client.DotKv;
import io.dotkv.client.call.Consistency;
import io.dotkv.client.call.DotKvException;
import io.dotkv.client.call.ErrorCode;
import io.dotkv.client.data.Bytes;
import io.dotkv.client.data.Codec;
import io.dotkv.client.data.Content;
import io.dotkv.client.data.DatabaseCodec;
import io.dotkv.client.keys.Keys;
import io.dotkv.client.keys.Scan;
import io.dotkv.client.strict.StrictScan;
import io.dotkv.commands.rdb.RdbVersion;
import io.dotkv.kernel.Key;
import io.dotkv.transfer.csv.BadCsv;
import io.dotkv.transfer.csv.CsvWriter;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code dotkv dump}. */
@Command(
        name = "dump",
        description = {
            "Writes every key with its content to standard output, in byte order of the keys, in the "
                    + "format that load reads.",
            "jsonl holds everything: counters, sets, flags, maps, sorted sets, lists, streams and siblings. A large collection or string takes several lines.",
            "In jsonl the databases 1 to 15 follow database 0, and their lines name them. tsv and csv hold one database, and report the others that have keys.",
            "tsv holds one plain value of each key, as raw bytes. Anything else (other types, siblings, a "
                    + "tab in the key, a line break anywhere) is skipped, counted and reported.",
            "csv holds one plain value of each key, as text below the header key,value. Other types, siblings,"
                    + " binary data and expiries are left out, counted and reported.",
            "rdb is a file that Redis and Valkey load, and that import reads. It holds what Redis clients see: all"
                    + " databases with the strict one, expiries, streams with their groups, and functions.",
            "Except for strict keys, rdb has the Redis commands up to one instant, like a backup, and its keys are in no order. The other formats read one page after the other, and are no snapshot.",
            "In the other formats, strict keys are written only with --strict, without their versions. Load them with --strict."
        },
        exitCodeList = {
            "0:everything was written",
            ExitCode.LINE_USAGE,
            "4:unavailable: the dump is incomplete",
            "6:refused: some data cannot be written in this format and was skipped, or the node refused the scan",
            ExitCode.LINE_INTERNAL
        })
public final class DumpCommand extends ConsoleCommand {
    /** What to write of a key with several values. */
    enum Siblings {
        /** The newest value. */
        NEWEST,
        /**
         * All values. With tsv and csv each on a line of its own, the newest last: the last is the one that a load
         * keeps.
         */
        ALL;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    private static final int SHOWN = 10;
    private static final int MAX_PAGE_SIZE = 10_000;

    /** In a page of strict keys. */
    private static final int MOST_GROUPS = 1000;

    private long entries;
    private long conflicts;
    private Bytes lastConflict = Bytes.EMPTY;
    private long typed;
    private long unwritable;
    private long expiring;
    private boolean hasBegun;
    private Optional<MissingWrites> missing = Optional.empty();
    private final List<Integer> otherDatabases = new ArrayList<>();
    private final List<Integer> deniedDatabases = new ArrayList<>();

    /** How many elements of the present key were written. */
    private long offset;

    @Option(
            names = "--format",
            paramLabel = "FORMAT",
            description = "Output format: ${COMPLETION-CANDIDATES}. Default: ${DEFAULT-VALUE}.")
    private DumpFormat format = DumpFormat.JSONL;

    @Option(
            names = "--rdb-version",
            paramLabel = "NUMBER",
            description =
                    "With rdb: 11 for Redis 7.2 and later and for Valkey, which is the default; 80 for Valkey 9, or"
                            + " 12 for Redis 7.4, which also hold the expiries of fields; 10 for Redis 7.0; 9 for Redis 5.")
    private @Nullable Integer rdbVersion;

    @Option(
            names = "--no-instant",
            description =
                    "With rdb: read one page after the other. No command pauses, and only the chosen keys are read, but Redis transactions can be torn. --consistency implies it.")
    private boolean hasNoInstant;

    @Mixin
    private CsvWriter csv = new CsvWriter();

    @Option(
            names = "--siblings",
            paramLabel = "WHICH",
            description =
                    "Which siblings to write: ${COMPLETION-CANDIDATES}. Default: all with jsonl, otherwise newest.")
    private @Nullable Siblings siblings;

    @Option(
            names = "--database",
            paramLabel = "NUMBER",
            converter = DatabaseOption.InRange.class,
            description = "Only this database, 0 to 15. Default: all with jsonl and rdb, otherwise 0.")
    private @Nullable Integer database;

    @Mixin
    private PrefixOption prefix = new PrefixOption();

    @Option(
            names = "--local",
            description = "Read only the local storage of the one --endpoint; no other node is read or repaired.")
    private boolean local;

    @Option(
            names = "--missing-from",
            paramLabel = "FILE",
            description =
                    "With --local: only the keys with a value that never reached the other regions. FILE is the one that \"cluster give-up\" has written.")
    private @Nullable Path missingFrom;

    @Option(
            names = "--page-size",
            paramLabel = "COUNT",
            description = "Number of keys per page, 1 to 10000. Default: ${DEFAULT-VALUE}.")
    private int pageSize = 1000;

    @Mixin
    private StrictOption strict = new StrictOption();

    @Mixin
    private LevelOption level = new LevelOption();

    @Mixin
    private ClientOptions options = new ClientOptions();

    @Override
    public Integer call() throws IOException {
        refuse(pageSize < 1 || pageSize > MAX_PAGE_SIZE, "--page-size is 1 to " + MAX_PAGE_SIZE + ", not " + pageSize);
        refuse(
                csv.isGiven() && format != DumpFormat.CSV,
                "--delimiter, --no-header, --bom and --verbatim need --format csv");
        refuse(
                missingFrom != null && (!local || strict.isGiven()),
                "--missing-from needs --local, and does not read strict keys");
        RdbVersion version = rdbVersion();
        missing = Optional.ofNullable(missingFrom).map(MissingWrites::read);
        if (!console.bytes().lockFile()) {
            console.say(
                    "another process loads, or dumps into, the file that is the standard output. Nothing was written.");
            return ExitCode.REFUSED;
        }
        if (format == DumpFormat.RDB) {
            return dumpRdb(version);
        }
        try (DotKv db = options.open()) {
            missing.ifPresent(writes -> refuse(
                    !writes.clocks()
                            .clusterId()
                            .equals(db.admin().cluster().info().clusterId()),
                    "--missing-from: " + missingFrom + " is of another cluster than this node"));
            missing = missing.map(writes -> writes.at(db));
            dump(db, Objects.requireNonNullElse(database, 0));
            if (database == null && !strict.isGiven()) {
                dumpOthers(db);
            }
            console.out().flush();
        } catch (DotKvException failure) {
            console.say("the dump is incomplete: it ended after " + DisplayText.count(entries, "key", "keys") + ".");
            throw failure;
        }
        return finish();
    }

    private RdbVersion rdbVersion() {
        boolean isRdb = format == DumpFormat.RDB;
        refuse(rdbVersion != null && !isRdb, "--rdb-version needs --format rdb");
        refuse(hasNoInstant && !isRdb, "--no-instant needs --format rdb");
        refuse(isRdb && (local || siblings == Siblings.ALL), "--format rdb takes no --local and no --siblings all");
        refuse(isRdb && console.screen().seesAnswers(), "rdb is binary: send it to a file, with > dump.rdb");
        int number = Objects.requireNonNullElse(rdbVersion, RdbVersion.REDIS_7_2.number());
        return Stream.of(RdbVersion.values())
                .filter(version -> version.number() == number)
                .findFirst()
                .orElseThrow(() -> new UsageException("--rdb-version is 9, 10, 11, 12 or 80, not " + number));
    }

    private int dumpRdb(RdbVersion version) throws IOException {
        try (DotKv db = options.open();
                RdbDump dump = new RdbDump(db, level.level(), version, console)) {
            dump.begin(database == null && !strict.isGiven() && prefix.text().isEmpty());
            if (!hasNoInstant && !strict.isGiven() && level.level() == Consistency.DEFAULT) {
                dump.beginInstant();
            }
            if (strict.isGiven()) {
                dump.writeStrict(0, strictKeys(db));
            } else if (database != null) {
                dump.writeOrdinary(database, prefixIn(database), source(db, database));
            } else {
                for (int number = 0;
                        number < DatabaseCodec.COUNT && prefixIn(number).size() <= Key.MAX_BYTES;
                        number++) {
                    dump.writeAsRedisShows(number, prefixIn(number), source(db, number), strictKeys(db));
                }
            }
            return dump.finish();
        }
    }

    private void dump(DotKv db, int number) throws IOException {
        PageCursor<DumpEntry> source = source(db, number);
        LargeKeys large = local ? new LocalElements(localScan(db, number)) : new ClusterElements(db, level.level());
        while (source.hasNext()) {
            List<DumpEntry> page = source.next();
            if (!hasBegun && format == DumpFormat.CSV) {
                console.data().writeBytes(csv.head());
            }
            hasBegun = true;
            if (format != DumpFormat.JSONL && database == null && number != 0 && !page.isEmpty()) {
                otherDatabases.add(number);
                return;
            }
            for (DumpEntry scanned : page) {
                DumpEntry entry = large.withString(scanned);
                if (entry.content().isEmpty()) {
                    continue;
                }
                entries++;
                write(
                        format == DumpFormat.JSONL
                                ? entry
                                : entry.withKey(entry.name()).withNumberAsValue(),
                        large);
            }
        }
    }

    /** A node of a release without these databases takes their prefix for an invalid one. */
    private void dumpOthers(DotKv db) throws IOException {
        for (int number = 1; number < DatabaseCodec.COUNT && prefixIn(number).size() <= Key.MAX_BYTES; number++) {
            long before = entries;
            try {
                dump(db, number);
            } catch (DotKvException failure) {
                if (failure.code() == ErrorCode.PERMISSION_DENIED) {
                    deniedDatabases.add(number);
                } else if (number == 1
                        && entries == before
                        && (Compatibility.needsUpgrade(failure) || failure.code() == ErrorCode.INVALID_ARGUMENT)) {
                    console.say(
                            "only database 0 was read: the cluster has no others until all its nodes are upgraded.");
                    return;
                } else {
                    throw failure;
                }
            }
        }
    }

    private Bytes prefixIn(int number) {
        return Codec.binary().inDatabase(number).encode(Bytes.of(prefix.text()));
    }

    private PageCursor<DumpEntry> source(DotKv db, int number) {
        if (strict.isGiven()) {
            return strictKeys(db);
        } else if (local) {
            LocalScan scan = localScan(db, number);
            return new PageCursor<>(after -> scan.page(after, missing));
        }
        Keys<Bytes, Bytes> keys = db.keys(Codec.binary(), Codec.binary()).withConsistency(level.level());
        return PageCursor.of(
                Scan.prefix(prefixIn(number)).withPageSize(pageSize).withoutLargeCollections(),
                Scan::after,
                scan -> IncrementedKeys.marked(keys, keys.contentPage(scan)));
    }

    private PageCursor<DumpEntry> strictKeys(DotKv db) {
        StrictScan scan = StrictScan.prefix(prefix.text()).withPageSize(Math.min(pageSize, MOST_GROUPS));
        return PageCursor.of(scan, StrictScan::after, db.strict(Codec.binary())::page)
                .map(DumpEntry::of);
    }

    private LocalScan localScan(DotKv db, int number) {
        return new LocalScan(db, options.only("--local looks at one node"), prefixIn(number), pageSize);
    }

    /** The elements of large collections go first, because their first line replaces the key. */
    private void write(DumpEntry entry, LargeKeys large) throws IOException {
        if (format != DumpFormat.JSONL && entry.hasLargeString()) {
            skip(entry, "its string has more than 16 MiB; use jsonl or rdb");
            return;
        } else if (format != DumpFormat.JSONL || entry.content().large().isEmpty()) {
            write(entry);
            return;
        }
        if (entry.hasLargeString() && entry.content().large().size() == 1) {
            large.readString(entry.key(), this::line);
            if (entry.hasTypes()) {
                write(new DumpEntry(entry.key(), Contents.withoutLarge(entry.content())));
            }
            return;
        } else if (entry.hasLargeString()) {
            // The first line of the string and that of the collection would each replace the key.
            unwritable++;
            console.say("the string of " + DisplayText.text(entry.key())
                    + " was skipped: it has more than 16 MiB, and the key also has a large collection."
                    + " A backup holds both.");
        }
        offset = 0;
        Content<Bytes> rest = large.read(entry.key(), (elements, records, expiresAt) -> {
            DumpEntry part =
                    new DumpEntry(entry.key(), elements, Optional.of(new DumpEntry.Part(offset, expiresAt, records)));
            offset += part.elements();
            if (part.elements() > 0) {
                write(part);
            }
        });

        if (!rest.isEmpty()) {
            write(new DumpEntry(entry.key(), rest));
        }
    }

    private void write(DumpEntry entry) {
        boolean conflict = entry.hasSiblings();
        conflicts += conflict && !entry.key().equals(lastConflict) ? 1 : 0;
        lastConflict = conflict ? entry.key() : lastConflict;
        switch (format) {
            case JSONL -> line(conflict && siblings == Siblings.NEWEST ? entry.newest() : entry);
            case RDB -> throw new IllegalStateException("RDB has no lines");
            case TSV, CSV -> {
                expiring += entry.hasExpiringValue() ? 1 : 0;
                typed += entry.hasTypes() ? 1 : 0;
                List<Bytes> values = entry.plainValues();
                int written = siblings == Siblings.ALL ? values.size() : Math.min(1, values.size());
                for (Bytes value : values.subList(0, written).reversed()) {
                    line(DumpEntry.plain(entry.key(), value));
                }
            }
        }
    }

    private void line(DumpEntry entry) {
        try {
            if (format == DumpFormat.CSV) {
                console.data()
                        .writeBytes(csv.row(
                                entry.key().toByteArray(),
                                entry.plainValues().getFirst().toByteArray()));
            } else {
                console.data().writeBytes(format.ofLines().write(entry).toByteArray());
            }
            console.data().write('\n');
        } catch (BadLine | BadCsv cannot) {
            skip(entry, String.valueOf(cannot.getMessage()));
        }
    }

    private void skip(DumpEntry entry, String why) {
        unwritable++;
        if (unwritable <= SHOWN) {
            console.say(DisplayText.text(entry.key()) + " was skipped: " + why + ".");
        }
    }

    /** Says what was left out. What was asked for is no failure. */
    private int finish() {
        boolean all = siblings == Siblings.ALL || (siblings == null && format == DumpFormat.JSONL);
        if (conflicts > 0) {
            console.say(DisplayText.count(conflicts, "key has", "keys have") + " several values, written concurrently; "
                    + (all ? "all were written." : "the newest was written; --siblings all writes each."));
        }
        if (typed > 0) {
            console.say(DisplayText.count(typed, "key has", "keys have")
                    + " counters, sets, flags or maps, which were skipped: " + format + " has plain values only.");
        }
        if (expiring > 0) {
            console.say(DisplayText.count(expiring, "key has", "keys have") + " an expiry, which " + format
                    + " cannot hold: after a load, the values would stay for ever.");
        }
        csv.notices().forEach(console::say);
        if (unwritable > 0) {
            console.say(DisplayText.count(unwritable, "entry", "entries") + " skipped.");
        }
        if (!otherDatabases.isEmpty()) {
            console.say("the keys of the databases " + otherDatabases + " were skipped: " + format
                    + " holds one database. Choose it with --database.");
        }
        if (!deniedDatabases.isEmpty()) {
            console.say("the databases " + deniedDatabases
                    + " were skipped: you may not read them. Choose one with --database.");
        }
        boolean complete = typed == 0
                && otherDatabases.isEmpty()
                && (expiring == 0 || format != DumpFormat.CSV)
                && unwritable == 0
                && (conflicts == 0 || siblings != null || all);
        if (!complete && format != DumpFormat.JSONL) {
            console.say("--format jsonl holds everything.");
        }
        return complete && deniedDatabases.isEmpty() ? ExitCode.OK : ExitCode.REFUSED;
    }
}
