package io.dotkv.redis.port;

import com.google.common.base.Verify;
import com.google.common.collect.Iterables;
import io.dotkv.commands.Argument;
import io.dotkv.commands.CommandException;
import io.dotkv.commands.rdb.RdbFileWriter;
import io.dotkv.commands.rdb.RdbItem;
import io.dotkv.commands.rdb.RdbVersion;
import io.dotkv.commands.rdb.SavedKeys;
import io.dotkv.commands.verbs.MemoryValue;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.DatabaseKeys;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.collections.Element;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.redis.cluster.SlotSet;
import io.dotkv.redis.database.KeyNames;
import io.dotkv.replication.api.FunctionCatalog;
import io.dotkv.storage.api.RowPage.KeyedRow;
import io.dotkv.storage.api.strict.Group;
import io.dotkv.storage.api.strict.KeySpace;
import io.dotkv.storage.api.strict.Proposal;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Sends what a client sees of all databases as an RDB file. It reads the rows twice. The first pass finds the length of
 * the file, and the lowest version that holds all keys. So a key that cannot be written gives an error reply, and not
 * half a file. One thread; calls block.
 */
final class RdbExport {
    private static final RdbVersion LAST_VERSION = RdbVersion.VALKEY_9;
    private static final long HEARTBEAT_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final int PIECE_BYTES = 256 << 10;
    private static final long POLL_MILLIS = 200;

    private final ClientConnection client;
    private final PinnedRows rows;
    private final SpoolSpace space;
    private final View view;
    private long heartbeatNanos = System.nanoTime();
    private long sizeBytes;
    private boolean hasBegun;

    /** What the client sees: the keys of these slots, and the strict keys in the database with this number. */
    record View(SlotSet slots, int strictNumber) {}

    /** A key needs a higher version. */
    private static final class VersionTooLowException extends RuntimeException {}

    RdbExport(ClientConnection client, PinnedRows rows, SpoolSpace space, View view) {
        this.client = client;
        this.rows = rows;
        this.space = space;
        this.view = view;
    }

    /** Whether the client awaits the bytes of a file, so that it can get no error reply. */
    boolean hasBegun() {
        return hasBegun;
    }

    /** @throws CancellationException if the client has gone */
    void run() throws InterruptedException {
        RdbVersion version = measure();
        hasBegun = true;
        send(Bytes.utf8("$" + sizeBytes + "\r\n"));
        new Pass(version, piece -> {
                    sizeBytes -= piece.length();
                    send(piece);
                })
                .run();
        Verify.verify(sizeBytes == 0, "the two passes differ by %s bytes", sizeBytes);
    }

    private RdbVersion measure() throws InterruptedException {
        try {
            return measure(RdbVersion.REDIS_7_2);
        } catch (VersionTooLowException _) {
            return measure(LAST_VERSION);
        }
    }

    private RdbVersion measure(RdbVersion version) throws InterruptedException {
        sizeBytes = 0;
        new Pass(version, piece -> {
                    sizeBytes += piece.length();
                    tick();
                })
                .run();
        return version;
    }

    /** Until the file begins, a client skips line breaks. They keep its connection from timing out. */
    private void tick() {
        rows.keep();
        if (!hasBegun && System.nanoTime() - heartbeatNanos > HEARTBEAT_NANOS) {
            heartbeatNanos = System.nanoTime();
            send(Bytes.utf8("\n"));
        }
    }

    private void send(Bytes bytes) {
        for (int at = 0; at < bytes.length(); at += PIECE_BYTES) {
            byte[] piece = Arrays.copyOfRange(bytes.array(), at, Math.min(bytes.length(), at + PIECE_BYTES));
            CompletableFuture<Boolean> isSent = CompletableFuture.completedFuture(piece)
                    .thenComposeAsync(client::sendRaw, client.session().scheduler()::execute);
            do {
                rows.keep();
            } while (isSent.copy()
                            .completeOnTimeout(null, POLL_MILLIS, TimeUnit.MILLISECONDS)
                            .join()
                    == null);
            if (!isSent.join()) {
                throw new CancellationException("the client has gone");
            }
        }
    }

    private final class Pass {
        private final RdbVersion version;
        private final RdbFileWriter file;

        Pass(RdbVersion version, Consumer<Bytes> out) {
            this.version = version;
            this.file = new RdbFileWriter(version, out);
        }

        void run() throws InterruptedException {
            try (SavedKeys keys =
                    new SavedKeys(rows.wallMillis(), () -> new SpoolFile(space), this::isSeen, this::write)) {
                rows.read(
                        row -> {
                            keys.add(row.key(), row.row());
                            writeIfStrict(row);
                        },
                        RdbExport.this::tick);
                keys.finish();
            }
            file.finish();
        }

        private boolean isSeen(Key stored) {
            Bytes name = DatabaseKeys.nameOf(stored);
            return DatabaseKeys.databaseOf(stored) != view.strictNumber
                    && KeyNames.isValid(name)
                    && view.slots.hasKey(name);
        }

        private void write(SavedKeys.Shown key) {
            if (key.kind() != null) {
                write(
                        new RdbItem.RdbKey(
                                DatabaseKeys.databaseOf(key.stored()),
                                DatabaseKeys.nameOf(key.stored()),
                                key.expiresMillis(),
                                key.kind()),
                        key.elements());
            }
        }

        private void write(RdbItem.RdbKey key, Iterable<Element> elements) {
            try {
                if (!file.key(key, elements)) {
                    throw new VersionTooLowException();
                }
            } catch (CommandException cannot) {
                if (version != LAST_VERSION) {
                    throw new VersionTooLowException();
                }
                throw new CommandException("ERR RDB cannot hold the key '" + Argument.shown(key.name()) + "': "
                        + cannot.reply().text().replaceFirst("^ERR ", ""));
            }
        }

        private void writeIfStrict(KeyedRow row) {
            boolean isCatalog = row.key().equals(FunctionCatalog.ROW);
            if (!isCatalog && (view.strictNumber < 0 || !row.key().bytes().startsWith(KeySpace.KEYS.prefix()))) {
                return;
            }
            try {
                Proposal newest = Proposal.newest(List.of(row.row())).orElseThrow();
                if (isCatalog) {
                    FunctionCatalog.decode(newest.group().entry(Bytes.EMPTY))
                            .libraries()
                            .forEach(library -> file.library(library.source()));
                } else {
                    newest.group().entries().forEach((name, entry) -> writeStrict(name, entry, newest.wallMillis()));
                }
            } catch (MalformedException e) {
                throw new CommandException("ERR a strict key cannot be read: " + e.getMessage());
            }
        }

        private void writeStrict(Bytes name, Group.Entry entry, long sinceMillis) {
            long expiresMillis = entry.ttlMillis() == 0 ? 0 : sinceMillis + entry.ttlMillis();
            MemoryValue value = MemoryValue.decode(entry.value(), expiresMillis, Bytes.EMPTY);
            Iterable<Element> live = value.elementsAt(rows.wallMillis());
            Kind kind = value.kind();
            if (kind != null
                    && !Iterables.isEmpty(live)
                    && (expiresMillis == 0 || expiresMillis > rows.wallMillis())
                    && view.slots.hasKey(name)) {
                write(new RdbItem.RdbKey(view.strictNumber, name, value.expiresMillis(), kind), live);
            }
        }
    }
}
