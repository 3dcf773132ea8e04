package io.dotkv.replication.scrub;

import com.google.common.collect.Maps;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.Row;
import io.dotkv.replication.route.GatheredAnswers;
import io.dotkv.replication.route.KeyText;
import io.dotkv.replication.route.ReplicaClient;
import io.dotkv.storage.api.PartitionClock;
import io.dotkv.storage.api.Requests;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks into one key whose digests differ: reads the row of all replicas twice, lets {@link RowComparison} judge, and
 * as long as that cannot, reads again later, when the pulls have brought the replicas closer. What no write explains is
 * told, and each of its plain values written again as a new event.
 *
 * <p>On the scheduler of the layer only.
 */
public final class RowCheck {
    private static final Logger LOG = LoggerFactory.getLogger(RowCheck.class);
    private static final long READ_NANOS = Duration.ofSeconds(5).toNanos();
    private static final long AGAIN_NANOS = Duration.ofSeconds(3).toNanos();
    private static final int TRIES = 10;

    private final ScrubRun run;
    private final long liveAtMillis;
    private final PartitionId partition;
    private final Key key;
    private final List<ReplicaClient> replicas;
    private final Runnable onEnd;
    private final Deque<Value> toMend = new ArrayDeque<>();
    private int tries;
    private boolean isMended = true;

    /** A value that is written again. */
    private record Value(Dot dot, Bytes payload, long expiresMillis) {}

    /** Writes values again. */
    public interface Mender {
        /** Writes the value as a new event that replaces the dot that it had; tells whether that worked. */
        void mend(Key key, Dot dot, Bytes payload, long expiresMillis, Consumer<Boolean> onEnd);

        /** Something may be missing here: pull soon. */
        void hint();
    }

    RowCheck(ScrubRun run, PartitionId partition, Key key, List<ReplicaClient> replicas, Runnable onEnd) {
        this.run = run;
        this.liveAtMillis = run.liveAtMillis();
        this.partition = partition;
        this.key = key;
        this.replicas = replicas;
        this.onEnd = onEnd;
    }

    void start() {
        read(this::compareWith);
    }

    /** The clocks come first, so that each row has all that the clock of its replica says. */
    private void compareWith(Map<NodeId, Row> first) {
        GatheredAnswers.ask(
                replicas,
                run.scheduler(),
                GatheredAnswers.calling(new Requests.Clocks(Set.of(partition))),
                answers -> read(second -> judge(first, clocksOf(GatheredAnswers.done(answers)), second)));
    }

    private static Map<NodeId, DotSet> clocksOf(Map<NodeId, List<PartitionClock>> answers) {
        Map<NodeId, DotSet> clocks = new TreeMap<>();
        answers.forEach((node, found) -> found.forEach(each -> clocks.put(node, each.clock())));
        return clocks;
    }

    private void read(Consumer<Map<NodeId, Row>> taker) {
        Requests.Read read = new Requests.Read(run.topology().placement(), key, run.deadlineNanos(READ_NANOS));
        GatheredAnswers.<Row>ask(
                replicas,
                run.scheduler(),
                (replica, answered) -> replica.read(read, answered),
                answers -> taker.accept(GatheredAnswers.done(answers)));
    }

    private void judge(Map<NodeId, Row> first, Map<NodeId, DotSet> clocks, Map<NodeId, Row> second) {
        RowComparison comparison = RowComparison.of(first, clocks, second, liveAtMillis);
        if (!comparison.isDecided() && ++tries < TRIES && run.isWanted().getAsBoolean()) {
            run.mender().hint();
            run.scheduler().schedule(() -> compareWith(first), AGAIN_NANOS);
            return;
        }
        if (comparison.unexplained().isEmpty()) {
            if (!comparison.isDecided()) {
                run.tally().undecided();
            }
            onEnd.run();
            return;
        }
        tell(comparison, second);
        Map<Dot, Set<Bytes>> plain = Maps.filterKeys(comparison.unexplained(), dot -> isPlain(dot, second));
        plain.forEach((dot, payloads) ->
                payloads.forEach(payload -> toMend.add(new Value(dot, payload, expiryOf(dot, second)))));
        if (run.mends()) {
            mendNext(plain.size());
        } else {
            onEnd.run();
        }
    }

    /** The leaf of a data type is only reported. Written again as a plain value, it would be lost to its type. */
    private static boolean isPlain(Dot dot, Map<NodeId, Row> rows) {
        return rows.values().stream()
                .flatMap(row -> row.leaf(dot).stream())
                .allMatch(leaf -> leaf.path().isEmpty());
    }

    private static long expiryOf(Dot dot, Map<NodeId, Row> rows) {
        return rows.values().stream()
                .flatMap(row -> row.leaf(dot).stream())
                .reduce(Leaf::join)
                .map(Leaf::expiresMillis)
                .orElse(0L);
    }

    private void tell(RowComparison comparison, Map<NodeId, Row> rows) {
        StringBuilder what = new StringBuilder();
        comparison.unexplained().forEach((dot, payloads) -> {
            what.append(what.isEmpty() ? "" : "; ")
                    .append("event ")
                    .append(dot)
                    .append(payloads.size() > 1 ? " with different contents at " : " at ");
            what.append(rows.entrySet().stream()
                    .filter(row -> row.getValue().leaves().stream()
                            .anyMatch(leaf -> leaf.dot().equals(dot)))
                    .map(row -> row.getKey().name())
                    .toList());
        });
        run.tally().difference(partition, key, comparison.unexplained().size(), what.toString());
        LOG.error(
                "Key {} differs between {} although all checksums match and all have its events: silent "
                        + "corruption, or a bug. {}. {}",
                KeyText.of(key),
                rows.keySet(),
                what,
                run.mends()
                        ? "Its plain values are kept, as a new write."
                        : "The node with the smallest name keeps its plain values, as a new write.");
    }

    private void mendNext(int leaves) {
        Value value = toMend.poll();
        if (value == null) {
            run.tally().mended(isMended ? leaves : 0);
            onEnd.run();
            return;
        }
        run.mender()
                .mend(
                        key,
                        value.dot,
                        value.payload,
                        value.expiresMillis,
                        done -> run.scheduler().execute(() -> {
                            isMended &= done;
                            mendNext(leaves);
                        }));
    }
}
