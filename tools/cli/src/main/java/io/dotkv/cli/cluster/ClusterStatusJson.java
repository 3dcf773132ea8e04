package io.dotkv.cli.cluster;

import io.dotkv.cli.api.Json;
import io.dotkv.cli.security.SecurityReport;
import io.dotkv.client.internal.NodeReport;
import io.dotkv.proto.cluster.v1.GetClusterResponse;
import io.dotkv.proto.cluster.v1.GetLayoutResponse;
import io.dotkv.proto.storage.v1.DescribeResponse;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Formats the status of a cluster as JSON. */
final class ClusterStatusJson {
    private ClusterStatusJson() {}

    /**
     * The whole status.
     *
     * @param availability what the cluster can serve; empty when none has formed
     */
    static Map<String, Object> of(
            ClusterSnapshot seen,
            Map<String, NodeLag> lags,
            String verdict,
            Optional<Availability> availability,
            SingleCopies copies) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("serves", availability.map(Availability::serves).orElse(false));
        json.put("verdict", verdict);
        json.put("whole", availability.map(Availability::isWhole).orElse(false));
        json.put("partitionsWithOneCopy", copies.partitions());
        json.put("mixed", NodeFormats.of(seen.members()).isMixed());
        lags.values().stream()
                .flatMap(lag -> lag.ageMillis().stream())
                .max(Comparator.naturalOrder())
                .ifPresent(age -> json.put("oldestMissingMillis", age));
        json.put(
                "nodes",
                seen.members().stream().map(report -> node(report, seen, lags)).toList());
        json.putAll(seen.moves().json());
        json.put("security", seen.security().json());
        json.put(
                "mismatches",
                TakenAddresses.of(seen.members(), seen.views()).mismatches().stream()
                        .map(each -> Json.fields(each, "address node foundNode foundClusterId"))
                        .toList());
        json.put("movesPaused", seen.layout().getMoves().getPaused());
        json.put(
                "departed",
                DepartedNodesReport.of(seen.views()).values().stream()
                        .map(gone -> Json.fields(gone, "node number how partitions"))
                        .toList());
        return json;
    }

    private static Map<String, Object> node(NodeReport report, ClusterSnapshot seen, Map<String, NodeLag> lags) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("node", report.node());
        json.put("up", report.isUp(seen.views()));
        json.put("answered", report.own().isPresent());
        json.put("at", report.at());
        json.put("placed", seen.isPlaced(report.node()));
        NodeLag lag = lags.get(report.node());
        if (lag != null) {
            json.put("lacks", lag(lag));
        }
        report.storage().ifPresent(storage -> json.putAll(storage(storage)));
        return json;
    }

    private static Map<String, Object> lag(NodeLag lag) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("events", lag.events());
        json.put("partitions", lag.partitions());
        lag.ageMillis().ifPresent(age -> json.put("oldestMillis", age));
        json.put("known", lag.unknownMillis().isEmpty());
        lag.unknownMillis().filter(millis -> millis >= 0).ifPresent(millis -> json.put("notKnownForMillis", millis));
        return json;
    }

    private static Map<String, Object> storage(DescribeResponse storage) {
        Map<String, Object> json = Json.fields(
                storage,
                "version settings boot partitions partitionsNotVoting diskBytes engine durability conflicts mostSiblings"
                        + " siblingsRefused keysEstimate hints hintBytes");
        json.put("format", NodeFormats.formatOf(storage));
        json.put("coordinates", storage.getBoot() > 0);
        json.put("settings", new TreeMap<>(storage.getSettingsMap()));
        json.putAll(Json.fields(storage.getHealth(), "possibleLoss rowsDamaged rowsMended"));
        json.put("filesAreRebuiltAtStart", storage.getHealth().getIsRebuiltAtStart());
        if (storage.hasLoad()) {
            json.put("load", storage.getLoad());
        }
        if (storage.getMemory().getLimitBytes() > 0) {
            json.put("memory", storage.getMemory());
        }
        return json;
    }

    /**
     * The answers of endpoints and members to a status request.
     *
     * @param members a report of each member
     * @param views what each endpoint that answered knows of the cluster
     * @param layout the layout; empty when no cluster has formed
     */
    record ClusterSnapshot(
            List<NodeReport> members,
            Collection<GetClusterResponse> views,
            GetLayoutResponse layout,
            MovesStatus moves,
            SecurityReport security) {
        /** Whether the layout places partitions on a node. */
        boolean isPlaced(String node) {
            return layout.getPartitionsList().stream()
                    .anyMatch(partition -> partition.getNodesList().contains(node));
        }
    }
}
