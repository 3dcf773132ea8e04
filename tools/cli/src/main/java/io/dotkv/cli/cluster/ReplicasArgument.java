package io.dotkv.cli.cluster;

import static io.dotkv.cli.api.UsageException.refuse;

import com.google.common.primitives.Ints;
import io.dotkv.cli.api.DisplayText;
import io.dotkv.cli.api.UsageException;
import io.dotkv.client.admin.cluster.ClusterAdmin;
import io.dotkv.client.admin.cluster.PlannedChange;
import io.dotkv.client.admin.cluster.ReplicasByRegion;
import java.util.stream.Collectors;

/** The replicas that a command asks for: a plain number, or numbers for regions such as {@code eu=3,us=3}. */
sealed interface ReplicasArgument {
    /** The most replicas that a plain number can ask for. */
    int MOST = 9;

    /** What the text says, or a usage error. */
    static ReplicasArgument parse(String text) {
        Integer number = Ints.tryParse(text.startsWith("+") ? text.substring(1) : text);
        if (number != null) {
            refuse(number < 1 || number > MOST, "a partition has 1 to " + MOST + " replicas, not " + number);
            return new PlainNumber(number);
        }
        refuse(
                !text.contains("="),
                "the replicas are a number such as 3, or numbers for regions such as eu=3,us=3; not '" + text + "'");
        try {
            return new ForRegions(ReplicasByRegion.parse(text));
        } catch (IllegalArgumentException invalid) {
            throw new UsageException(String.valueOf(invalid.getMessage()));
        }
    }

    PlannedChange planned();

    /** Changes the cluster, and returns how many partitions have to move. */
    int applyTo(ClusterAdmin cluster);

    /** What each partition is to have, such as "3 replicas". */
    String words();

    /** A number without a region. */
    record PlainNumber(int replicas) implements ReplicasArgument {
        @Override
        public PlannedChange planned() {
            return PlannedChange.setReplicas(replicas);
        }

        @Override
        public int applyTo(ClusterAdmin cluster) {
            return cluster.setReplicas(replicas);
        }

        @Override
        public String words() {
            return DisplayText.count(replicas, "replica", "replicas");
        }
    }

    /** Numbers for some regions. */
    record ForRegions(ReplicasByRegion counts) implements ReplicasArgument {
        @Override
        public PlannedChange planned() {
            return PlannedChange.setReplicas(counts);
        }

        @Override
        public int applyTo(ClusterAdmin cluster) {
            return cluster.setReplicas(counts);
        }

        @Override
        public String words() {
            return counts.byRegion().entrySet().stream()
                    .map(count -> DisplayText.count(count.getValue(), "replica", "replicas") + " in " + count.getKey())
                    .collect(Collectors.joining(", "));
        }
    }
}
