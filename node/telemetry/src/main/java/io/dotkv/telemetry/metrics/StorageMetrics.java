package io.dotkv.telemetry.metrics;

import com.google.common.collect.Maps;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.PeerLag;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.Storage;
import io.dotkv.storage.api.StorageDescription;
import io.dotkv.storage.api.StorageStatistics;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;
import java.util.function.LongUnaryOperator;
import java.util.function.Supplier;

/** The metrics of the storage layer. */
final class StorageMetrics {
    private static final List<Double> TASKS = List.of(1.0, 2.0, 4.0, 8.0, 16.0, 32.0, 64.0, 128.0, 256.0, 512.0);

    private StorageMetrics() {}

    /** Takes the number of tasks of each group commit. */
    static IntConsumer commits(Metrics metrics) {
        return metrics.histogram("dotkv.storage.batch.tasks", "", "Tasks in a group commit.", TASKS)::record;
    }

    /** @param names the name of the node with a number */
    static void define(
            Metrics metrics, Storage storage, Supplier<StorageStatistics> statistics, IntFunction<String> names) {
        metrics.observe("queues", statistics::get, of -> {
            queues(of);
            expiry(of);
        });
        metrics.observe("storage", () -> described(Metrics.await(storage.call(new Requests.Describe()))), of -> {
            content(of);
            siblingsAndDamage(of);
            peers(of, names);
        });
    }

    private static StorageDescription described(Outcome<StorageDescription> outcome) {
        if (outcome instanceof Outcome.Done<StorageDescription>(StorageDescription description)) {
            return description;
        }
        throw new IllegalStateException(outcome.trouble());
    }

    private static void queues(SnapshotMetrics<StorageStatistics> of) {
        of.byIndex("shard", StorageStatistics::shardQueues)
                .gauge("dotkv.storage.queued_tasks", "", "Tasks that wait for a shard.", Integer::doubleValue);
        of.whole()
                .gauge(
                        "dotkv.storage.queued_reads",
                        "",
                        "Reads that wait for a reader thread.",
                        StorageStatistics::readQueue);
        of.by("reason", StorageStatistics::refusals)
                .counter("dotkv.storage.refusals", "", "Calls that a replica on this node refused.", Long::doubleValue);
        of.by("kind", StorageStatistics::jobDelayNanos)
                .gauge(
                        "dotkv.storage.job.delay",
                        "s",
                        "Time for which a background job had to wait for its shard.",
                        nanos -> nanos / 1e9);
    }

    private static void expiry(SnapshotMetrics<StorageStatistics> of) {
        LongUnaryOperator expired = increases();
        of.whole()
                .counter(
                        "dotkv.expiry.keys",
                        "",
                        "Times that expired values were removed from a key.",
                        it -> expired.applyAsLong(it.expiredRows()))
                .gauge(
                        "dotkv.expiry.lag",
                        "s",
                        "Upper bound of the time for which the removal of expired values is overdue.",
                        it -> it.expiryLagMillis() / 1e3);
    }

    /** A sum over the replicas falls when one moves away, which Prometheus would take for a restart. */
    private static LongUnaryOperator increases() {
        AtomicLong last = new AtomicLong();
        AtomicLong total = new AtomicLong();
        return sum -> total.addAndGet(Math.max(0, sum - last.getAndSet(sum)));
    }

    private static void content(SnapshotMetrics<StorageDescription> of) {
        of.whole()
                .gauge("dotkv.storage.replicas", "", "Partitions that this node holds.", StorageDescription::partitions)
                .gauge(
                        "dotkv.storage.replicas_not_voting",
                        "",
                        "Replicas that are catching up.",
                        StorageDescription::partitionsNotVoting)
                .gauge("dotkv.storage.keys", "", "Estimate of the keys on this node.", StorageDescription::keysEstimate)
                .gauge(
                        "dotkv.storage.log_records",
                        "",
                        "Estimate of the events that are not pruned.",
                        StorageDescription::logRecordsEstimate)
                .gauge("dotkv.storage.disk.used", "By", "Size of the engine's files.", StorageDescription::diskBytes)
                .gauge(
                        "dotkv.storage.hints.size",
                        "By",
                        "Size of the writes that are kept for other nodes.",
                        it -> it.hints().bytes());
        of.part(StorageDescription::load)
                .gauge(
                        "dotkv.storage.disk.free",
                        "By",
                        "Free space on the disk.",
                        it -> it.freeBytes() == Long.MAX_VALUE ? Double.NaN : it.freeBytes())
                .gauge(
                        "dotkv.storage.memory.used",
                        "By",
                        "Memory that the keys of the log engine, or the data of the memory engine, take.",
                        it -> it.room().isLimited() ? it.room().usedBytes() : Double.NaN)
                .gauge(
                        "dotkv.storage.memory.capacity",
                        "By",
                        "Used memory from which on writes that add data are refused.",
                        it -> it.room().isLimited() ? it.room().capacityBytes() : Double.NaN)
                .counter(
                        "dotkv.storage.calls",
                        "",
                        "Reads and writes that reached this storage.",
                        StorageDescription.Load::requests);
    }

    private static void siblingsAndDamage(SnapshotMetrics<StorageDescription> of) {
        LongUnaryOperator conflicts = increases();
        of.part(StorageDescription::siblings)
                .counter(
                        "dotkv.storage.conflicts",
                        "",
                        "Times that a key got siblings.",
                        it -> conflicts.applyAsLong(it.conflicts()))
                .gauge(
                        "dotkv.storage.siblings.max",
                        "",
                        "Most siblings that a key had since the start.",
                        StorageDescription.Siblings::most);
        of.by("database", it -> it.siblings().far())
                .counter(
                        "dotkv.region.conflicts",
                        "",
                        "Values that have lost in concurrent writes of two regions.",
                        StorageDescription.FarConflicts::values);
        of.part(StorageDescription::health)
                .gauge(
                        "dotkv.damage.rows",
                        "",
                        "Damaged rows that wait for repair.",
                        StorageDescription.Health::rowsDamaged)
                .counter(
                        "dotkv.damage.rows_found",
                        "",
                        "Rows that failed their checksum.",
                        StorageDescription.Health::rowsFoundDamaged)
                .gauge(
                        "dotkv.damage.unreadable_files",
                        "",
                        "1 if the next start has to rebuild the files.",
                        it -> it.isRebuiltAtStart() ? 1 : 0)
                .gauge(
                        "dotkv.damage.possible_loss",
                        "",
                        "1 if acknowledged writes may be missing on all nodes.",
                        it -> it.possibleLoss().isEmpty() ? 0 : 1);
    }

    private static void peers(SnapshotMetrics<StorageDescription> of, IntFunction<String> names) {
        of.by("peer", it -> Maps.uniqueIndex(it.peers(), lag -> names.apply(lag.node())))
                .gauge(
                        "dotkv.peer.lag.events",
                        "",
                        "Events of this node that the peer lacked at its last pull.",
                        PeerLag::missingEvents)
                .gauge(
                        "dotkv.peer.lag",
                        "s",
                        "Upper bound of the age of the oldest write that the peer lacks.",
                        lag -> lag.unconfirmedNanos().orElse(0) / 1e9);
        of.part(it -> it.load().transfers())
                .counter(
                        "dotkv.moves.received",
                        "By",
                        "Data copied to new replicas on this node.",
                        StorageDescription.Transfers::bytesIn)
                .counter(
                        "dotkv.moves.sent",
                        "By",
                        "Data copied to new replicas on other nodes.",
                        StorageDescription.Transfers::bytesOut);
    }
}
