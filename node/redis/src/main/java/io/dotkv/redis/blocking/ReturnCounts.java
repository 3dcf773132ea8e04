package io.dotkv.redis.blocking;

import com.google.common.collect.Lists;
import com.google.common.hash.Hashing;
import io.dotkv.commands.Argument;
import io.dotkv.commands.Command;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.redis.database.Databases;
import io.dotkv.redis.database.Requester;
import io.dotkv.replication.api.PlainValues;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts how often popped elements were pushed back to their keys because their client did not confirm the pop by a
 * further command. A worker that closes its connection after each job looks like one that was killed, so without a
 * limit its jobs would return for ever.
 *
 * <p>While a returned element waits in its key, an internal row has its count. The row is named by a hash of the
 * database, the key and the element, so a pop at any node finds it. That pop <i>takes</i> the count out of the row, and
 * writes the increased count only if the element returns again. So a confirmed pop leaves nothing behind, and equal
 * elements that several workers hold do not add up their returns. A count that cannot be read or written starts again
 * at 0. Any thread.
 */
final class ReturnCounts {
    private static final Logger LOG = LoggerFactory.getLogger(ReturnCounts.class);

    private static final int MAX_RETURNS = 3;
    private static final Bytes PREFIX = Key.RESERVED.concat(Bytes.utf8("returns/"));
    private static final int ROWS_AT_ONCE = 256;
    private static final long QUIET_NANOS = TimeUnit.MINUTES.toNanos(1);

    /**
     * How long a count is kept. Counts must expire, because no pop removes the count of an element that has left its
     * key in another way, as by {@code DEL}.
     */
    private static final long KEPT_MILLIS = TimeUnit.DAYS.toMillis(30);

    private final InternalRows rows;
    private final Databases databases;
    private long warnedNanos;

    ReturnCounts(InternalRows rows, Databases databases) {
        this.rows = rows;
        this.databases = databases;
        this.warnedNanos = databases.clock().monotonicNanos() - QUIET_NANOS;
    }

    /** Reads and deletes the stored counts of the elements that the {@code undo} commands would push back. */
    CompletionStage<Taken> take(int database, List<Command> undo) {
        Taken taken = new Taken(database, undo);
        return forEach(taken.rowsOf(undo), taken::takeFrom).thenApply(_ -> taken);
    }

    /** The counts of the elements of one pop. */
    final class Taken {
        private final int database;
        private final List<Command> undo;

        /** The counts that are above 0, by the keys of their rows. */
        private final Map<Key, Integer> counts = new ConcurrentHashMap<>();

        private Taken(int database, List<Command> undo) {
            this.database = database;
            this.undo = undo;
        }

        private CompletionStage<?> takeFrom(Key row) {
            return rows.read(row, Optional.empty()).thenCompose(read -> {
                PlainValues found =
                        read.filter(each -> !each.values().isEmpty()).orElse(null);
                if (found == null) {
                    return CompletableFuture.<Void>completedFuture(null);
                }
                found.values()
                        .forEach(
                                value -> counts.merge(row, (int) value.payload().array()[0], Math::max));
                return rows.delete(row, found.context());
            });
        }

        /** The commands that push back the elements, without those that have reached the limit of returns. */
        List<Command> undo() {
            if (counts.isEmpty()) {
                return undo;
            }
            List<Command> rest = new ArrayList<>();
            for (Command push : undo) {
                List<Bytes> words = new ArrayList<>(push.arguments().subList(0, optionsOf(push)));
                elementsOf(push).stream()
                        .filter(element -> counts.getOrDefault(rowOf(push, element), 0) < MAX_RETURNS)
                        .forEach(words::addAll);
                if (words.size() > optionsOf(push)) {
                    rest.add(new Command(push.verb(), push.key(), words));
                }
            }
            return rest;
        }

        /**
         * Stores the increased counts of the elements of {@link #undo}. Push the elements back only after the result
         * has completed, or their next pop could miss the counts.
         */
        CompletionStage<Void> raise() {
            if (counts.containsValue(MAX_RETURNS) && mayWarn()) {
                LOG.warn(
                        "An element of {} in database {} does not return again: {} pops of it were not confirmed by a"
                                + " further command. This is logged at most once a minute.",
                        Argument.shown(undo.getFirst().key().bytes()),
                        database,
                        MAX_RETURNS + 1);
            }
            long expiresMillis = databases.clock().wallMillis() + KEPT_MILLIS;
            return forEach(rowsOf(undo()), row -> {
                Bytes count = Bytes.wrap(new byte[] {(byte) (counts.getOrDefault(row, 0) + 1)});
                return rows.write(row, count, Optional.empty(), expiresMillis);
            });
        }

        private List<Key> rowsOf(List<Command> pushes) {
            Set<Key> all = new LinkedHashSet<>();
            pushes.forEach(push -> elementsOf(push).forEach(element -> all.add(rowOf(push, element))));
            return List.copyOf(all);
        }

        private Key rowOf(Command push, List<Bytes> element) {
            byte[] key = push.key().bytes().array();
            String hash = Hashing.murmur3_128()
                    .newHasher()
                    .putInt(database)
                    .putInt(key.length)
                    .putBytes(key)
                    .putBytes(element.getLast().array())
                    .hash()
                    .toString();
            return new Key(PREFIX.concat(Bytes.utf8(hash)));
        }
    }

    private synchronized boolean mayWarn() {
        long nowNanos = databases.clock().monotonicNanos();
        boolean isDue = nowNanos - warnedNanos >= QUIET_NANOS;
        warnedNanos = isDue ? nowNanos : warnedNanos;
        return isDue;
    }

    /** How many arguments come before the elements: the {@code NX} of a {@code ZADD}. */
    private static int optionsOf(Command push) {
        return push.verb().equals(Verbs.ZADD) ? 1 : 0;
    }

    /** The words of each element: a value, or a score and a member. */
    private static List<List<Bytes>> elementsOf(Command push) {
        List<Bytes> words = push.arguments();
        return Lists.partition(
                words.subList(optionsOf(push), words.size()), push.verb().equals(Verbs.ZADD) ? 2 : 1);
    }

    private static CompletionStage<Void> forEach(List<Key> all, Function<Key, CompletionStage<?>> action) {
        Iterator<List<Key>> groups = Lists.partition(all, ROWS_AT_ONCE).iterator();
        return Requester.repeat(() -> groups.hasNext()
                ? CompletableFuture.allOf(groups.next().stream()
                                .map(row -> action.apply(row).toCompletableFuture())
                                .toArray(CompletableFuture<?>[]::new))
                        .thenApply(_ -> groups.hasNext())
                : CompletableFuture.completedFuture(false));
    }
}
