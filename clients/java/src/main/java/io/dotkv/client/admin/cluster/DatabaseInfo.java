package io.dotkv.client.admin.cluster;

import io.dotkv.proto.cluster.v1.Database;
import java.util.List;
import java.util.Optional;

/**
 * The settings of a numbered database.
 *
 * @param number 0 to 15
 * @param isStrict whether Redis clients find the strict keys under this number
 * @param region the region that runs all its commands; empty if each region runs those of its own clients
 * @param nextRegion present during a handover: the region that it is to get, or the empty text for none
 * @param awaitedNodes during a handover, the members that may still run its commands
 * @param maxBytes its {@code maxmemory}; 0 for no limit
 * @param evictionPolicy its {@code maxmemory-policy}
 * @param partitionBy how its keys are assigned to partitions: {@code key}, {@code slot} or {@code database}
 * @param nextPartitionBy present during a change of that rule: the rule that it is to get
 */
public record DatabaseInfo(
        int number,
        boolean isStrict,
        String region,
        Optional<String> nextRegion,
        List<String> awaitedNodes,
        long maxBytes,
        String evictionPolicy,
        String partitionBy,
        Optional<String> nextPartitionBy) {

    static DatabaseInfo decode(Database database) {
        return new DatabaseInfo(
                database.getNumber(),
                database.getStrict(),
                database.getRegion(),
                database.hasNextRegion() ? Optional.of(database.getNextRegion()) : Optional.empty(),
                List.copyOf(database.getAwaitedNodesList()),
                database.getMaxBytes(),
                database.getEvictionPolicy(),
                database.getPartitionBy(),
                Optional.of(database.getNextPartitionBy()).filter(rule -> !rule.isEmpty()));
    }
}
