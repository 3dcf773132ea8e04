package io.dotkv.cli.cluster;

import io.dotkv.client.internal.NodeReport;
import io.dotkv.proto.storage.v1.DescribeResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The formats of the nodes whose storages answered, and the nodes that cannot coordinate writes. The format tells
 * releases apart, also those that report the same version. Pure.
 *
 * @param nodes the names of the nodes of each format
 * @param withoutBoot the nodes that hold partitions, and have no boot number to make dots with
 */
record NodeFormats(NavigableMap<Integer, List<String>> nodes, List<String> withoutBoot) {
    /** Its nodes and those of later formats do not understand each other's messages of the cluster register. */
    private static final int FIRST = 1;

    static NodeFormats of(List<NodeReport> members) {
        NavigableMap<Integer, List<String>> nodes = new TreeMap<>();
        List<String> withoutBoot = new ArrayList<>();
        for (NodeReport member : members) {
            member.storage().ifPresent(storage -> {
                nodes.computeIfAbsent(formatOf(storage), _ -> new ArrayList<>()).add(member.node());
                if (storage.getPartitions() > 0 && storage.getBoot() == 0) {
                    withoutBoot.add(member.node());
                }
            });
        }
        return new NodeFormats(nodes, withoutBoot);
    }

    /** Nodes of the formats 1 and 2 do not report it. Of these, only the second report their load. */
    static int formatOf(DescribeResponse storage) {
        return storage.getFormat() > 0 ? storage.getFormat() : storage.hasLoad() ? 2 : FIRST;
    }

    boolean isMixed() {
        return nodes.size() > 1;
    }

    /** Empty when all nodes have one format and coordinate writes. */
    List<String> warnings() {
        List<String> warnings = new ArrayList<>();
        if (isMixed()) {
            String formats = nodes.entrySet().stream()
                    .map(entry -> "format " + entry.getKey() + " on " + String.join(", ", entry.getValue()))
                    .collect(Collectors.joining("; "));
            warnings.add("The cluster is mixed: " + formats + ". Finish the upgrade before you use new features.");
        }
        if (!withoutBoot.isEmpty()) {
            warnings.add(
                    String.join(", ", withoutBoot) + " cannot coordinate writes without a boot number. " + remedy());
        }
        return warnings;
    }

    private String remedy() {
        return isMixed() && nodes.containsKey(FIRST)
                ? "Nodes of format 1 cannot agree on one with later nodes: upgrade "
                        + String.join(", ", nodes.firstEntry().getValue()) + "."
                : "A majority of the acceptors of the cluster register must agree on one.";
    }
}
