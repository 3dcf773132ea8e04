package io.dotkv.cli.cluster;

import io.dotkv.client.admin.cluster.NodeReport;
import io.dotkv.client.admin.cluster.StorageReport;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Says in what the nodes differ whose storages have answered. Pure. */
final class NodeDifferences {
    /** Nodes of this format and of later ones do not understand each other's messages of the cluster register. */
    private static final int FIRST_FORMAT = 1;

    private final SortedMap<String, StorageReport> storages = new TreeMap<>();

    NodeDifferences(List<NodeReport> nodes) {
        nodes.forEach(node -> node.storage().ifPresent(storage -> storages.put(node.node(), storage)));
    }

    /** A sentence for the version, and one for each setting, that is not the same on all nodes. */
    Stream<String> ofSettings() {
        Stream<String> names = storages.values().stream()
                .flatMap(storage -> storage.settings().keySet().stream())
                .distinct()
                .sorted();
        return Stream.concat(
                difference("The version", StorageReport::version),
                names.flatMap(name -> difference(
                        "The setting --" + name, storage -> storage.settings().get(name))));
    }

    private Stream<String> difference(String what, Function<StorageReport, @Nullable String> value) {
        SortedMap<String, List<String>> nodes = new TreeMap<>();
        storages.forEach((node, storage) -> {
            String told = value.apply(storage);
            if (told != null) {
                nodes.computeIfAbsent(told.isEmpty() ? "not known" : told, _ -> new ArrayList<>())
                        .add(node);
            }
        });
        return nodes.size() > 1 ? Stream.of(what + " differs: " + list("", nodes) + ".") : Stream.empty();
    }

    /** Empty when all nodes have one format and coordinate writes. */
    List<String> ofFormats() {
        SortedMap<Integer, List<String>> formats = new TreeMap<>();
        List<String> withoutBoot = new ArrayList<>();
        storages.forEach((node, storage) -> {
            formats.computeIfAbsent(storage.format(), _ -> new ArrayList<>()).add(node);
            if (storage.contents().partitions() > 0 && storage.boot() == 0) {
                withoutBoot.add(node);
            }
        });
        List<String> warnings = new ArrayList<>();
        if (formats.size() > 1) {
            warnings.add("The cluster is mixed: " + list("format ", formats)
                    + ". Finish the upgrade before you use new features.");
        }
        if (!withoutBoot.isEmpty()) {
            warnings.add(String.join(", ", withoutBoot) + " cannot coordinate writes without a boot number. "
                    + (formats.size() > 1 && formats.containsKey(FIRST_FORMAT)
                            ? "Nodes of format 1 cannot agree on one with later nodes: upgrade "
                                    + String.join(", ", formats.get(FIRST_FORMAT)) + "."
                            : "A majority of the acceptors of the cluster register must agree on one."));
        }
        return warnings;
    }

    private static String list(String prefix, Map<?, List<String>> nodes) {
        return nodes.entrySet().stream()
                .map(entry -> prefix + entry.getKey() + " on " + String.join(", ", entry.getValue()))
                .collect(Collectors.joining("; "));
    }
}
