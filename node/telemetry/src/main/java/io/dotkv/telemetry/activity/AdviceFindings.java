package io.dotkv.telemetry.activity;

import io.dotkv.cluster.api.state.KeyspaceSettings;
import io.dotkv.kernel.DatabaseKeys;
import io.dotkv.kernel.PartitionRule;
import io.dotkv.proto.node.v1.AdviceTopic;
import io.dotkv.proto.node.v1.NodeActivity;
import io.dotkv.proto.node.v1.PartitioningAdvice;
import io.dotkv.proto.node.v1.RequestCounts;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Derives the advice on partitioning from what the members have reported. Pure. */
record AdviceFindings(List<NodeActivity> nodes, PartitionShape shape) {
    private static final int MOST_PARTITIONS = 3;

    private record LargePartition(int number, long bytes, long usualBytes) {}

    /** The databases in their order, and then the largest partitions. */
    List<PartitioningAdvice> all() {
        return Stream.concat(
                        IntStream.range(0, DatabaseKeys.COUNT)
                                .filter(shape::divides)
                                .boxed()
                                .flatMap(database -> remedyFor(database)
                                        .map(remedy -> advice(
                                                shape.isSpread()
                                                        ? AdviceTopic.ADVICE_TOPIC_SPANNING_PROGRAMS
                                                        : AdviceTopic.ADVICE_TOPIC_BEFORE_GROWTH,
                                                database,
                                                AdviceText.ofPrograms(database, remedy, shape)))
                                        .stream()),
                        largest()
                                .map(large -> advice(
                                        AdviceTopic.ADVICE_TOPIC_LARGE_PARTITION,
                                        large.number,
                                        AdviceText.ofPartition(large.number, large.bytes, large.usualBytes, shape))))
                .toList();
    }

    /** The reports can be older than the operator's choice. */
    List<PartitioningAdvice> ofStrictDatabase(KeyspaceSettings settings) {
        int strict = settings.strictDatabase();
        return !settings.isStrictChosen()
                        && nodes.stream().anyMatch(node -> node.getRequests().getHasUnchosenStrictWrites())
                ? List.of(advice(AdviceTopic.ADVICE_TOPIC_STRICT_DATABASE, strict, AdviceText.ofStrictWrites(strict)))
                : List.of();
    }

    /** The reports can be older than the rule. */
    private Optional<PartitionRule> remedyFor(int database) {
        if (isReported(database, RequestCounts::getDatabasesSpanningSlotsList)) {
            return Optional.of(PartitionRule.DATABASE);
        }
        return shape.rules().of(database) == PartitionRule.KEY
                        && isReported(database, RequestCounts::getDatabasesSpanningKeysList)
                ? Optional.of(PartitionRule.SLOT)
                : Optional.empty();
    }

    private boolean isReported(int database, Function<RequestCounts, List<Integer>> among) {
        return nodes.stream().anyMatch(node -> among.apply(node.getRequests()).contains(database));
    }

    private Stream<LargePartition> largest() {
        Comparator<LargePartition> bySize = Comparator.comparingLong(LargePartition::bytes);
        SortedMap<Integer, LargePartition> found = new TreeMap<>();
        for (NodeActivity node : nodes) {
            long usual = node.getSources().getUsualPartitionBytes();
            node.getSources()
                    .getLargePartitionBytesMap()
                    .forEach((number, bytes) -> found.merge(
                            number, new LargePartition(number, bytes, usual), BinaryOperator.maxBy(bySize)));
        }
        return found.values().stream().sorted(bySize.reversed()).limit(MOST_PARTITIONS);
    }

    private static PartitioningAdvice advice(AdviceTopic topic, int number, String text) {
        return PartitioningAdvice.newBuilder()
                .setTopic(topic)
                .setNumber(number)
                .setText(text)
                .build();
    }
}
