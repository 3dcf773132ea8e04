package io.dotkv.telemetry.metrics;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.replication.api.BackupOperation;
import io.dotkv.replication.api.ReplicationStatus.GroupStatus;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.RowPage;
import io.dotkv.storage.api.Storage;
import io.dotkv.storage.api.strict.Group;
import io.dotkv.storage.api.strict.KeySpace;
import io.dotkv.storage.api.strict.Proposal;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/**
 * The metrics of consumer groups and backups. They are read from the node's own replicas of their strict keys, so they
 * need neither a majority nor a running client.
 */
final class StrictRowMetrics {
    /** Bounds the series, and the work of a collection. */
    private static final int MOST_GROUPS = 256;

    private static final long SCAN_NANOS = TimeUnit.SECONDS.toNanos(2);

    private StrictRowMetrics() {}

    static void define(Metrics metrics, Storage storage, Function<Group, Optional<GroupStatus>> status) {
        metrics.observe(
                "consumers",
                () -> consumerGroups(storage, status),
                of -> of.by("group", groups -> groups)
                        .gauge(
                                "dotkv.feed.group.lag",
                                "s",
                                "Upper bound of the age of the oldest change that a consumer group has not committed.",
                                group -> ageSeconds(group.committedMillis()))
                        .gauge("dotkv.feed.group.members", "", "Members of a consumer group.", GroupStatus::members));
        metrics.observe(
                "backups",
                () -> lastBackup(storage),
                of -> of.whole()
                        .gauge(
                                "dotkv.backup.age",
                                "s",
                                "Time since the start of the newest complete backup.",
                                StrictRowMetrics::ageSeconds));
    }

    private static double ageSeconds(OptionalLong wallMillis) {
        return wallMillis.isEmpty()
                ? Double.NaN
                : Math.max(0, System.currentTimeMillis() - wallMillis.getAsLong()) / 1e3;
    }

    private static OptionalLong lastBackup(Storage storage)
            throws InterruptedException, ExecutionException, TimeoutException, MalformedException {
        return groups(storage, BackupOperation.LAST_BACKUP.bytes()).values().stream()
                .mapToLong(Group::number)
                .filter(millis -> millis > 0)
                .max();
    }

    private static Map<String, GroupStatus> consumerGroups(
            Storage storage, Function<Group, Optional<GroupStatus>> status)
            throws InterruptedException, ExecutionException, TimeoutException, MalformedException {
        Map<String, GroupStatus> byName = new TreeMap<>();
        groups(storage, KeySpace.CONSUMERS.prefix())
                .forEach((row, keys) -> status.apply(keys)
                        .ifPresent(group -> byName.put(
                                new String(KeySpace.CONSUMERS.nameOf(row).array(), StandardCharsets.UTF_8), group)));
        return byName;
    }

    /** The newest proposals in the rows with a prefix. A storage without partitions refuses, and has none. */
    private static Map<Key, Group> groups(Storage storage, Bytes prefix)
            throws InterruptedException, ExecutionException, TimeoutException, MalformedException {
        Map<Key, Group> groups = new TreeMap<>();
        long deadlineNanos = System.nanoTime() + SCAN_NANOS;
        Bytes after = Bytes.EMPTY;
        for (int left = MOST_GROUPS; left > 0; ) {
            Outcome<RowPage> outcome =
                    Metrics.await(storage.call(new Requests.Scan(0, after, prefix, left, Set.of(), deadlineNanos)));
            if (!(outcome instanceof Outcome.Done<RowPage>(RowPage page))) {
                break;
            }
            for (RowPage.KeyedRow row : page.rows()) {
                Proposal.newest(List.of(row.row())).ifPresent(newest -> groups.put(row.key(), now(newest)));
                after = row.key().bytes();
            }
            left = page.last() || page.rows().isEmpty() ? 0 : left - page.rows().size();
        }
        return groups;
    }

    private static Group now(Proposal proposal) {
        return proposal.group().after(Math.max(0, System.currentTimeMillis() - proposal.wallMillis()), 0);
    }
}
