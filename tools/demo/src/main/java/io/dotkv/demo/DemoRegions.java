package io.dotkv.demo;

import com.google.common.base.Splitter;
import io.dotkv.proto.demo.v1.DemoRegionLink;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The regions of a demo, and the links between them.
 *
 * @param byPort the region of the node at each port; empty in a demo without regions
 * @param cuts the links that are cut, each as the set of its two regions
 * @param delay what is added to each round trip between two regions
 */
public record DemoRegions(Map<Integer, String> byPort, Set<Set<String>> cuts, Duration delay) {
    /** A demo takes the first of these names. */
    static final List<String> NAMES = List.of("eu", "us", "ap");

    static final DemoRegions NONE = new DemoRegions(Map.of(), Set.of(), Duration.ZERO);

    /** Matches {@link #text}. Its groups are the arguments of {@link #parse}. */
    static final String TEXT =
            "(?:regions((?: \\d{1,5}=[a-z]+)+)\ncut-links((?: [a-z]+-[a-z]+)*)\ndelay-millis (\\d{1,9})\n)?";

    public DemoRegions {
        byPort = Map.copyOf(byPort);
        cuts = Set.copyOf(cuts);
    }

    /** Without nodes so far. */
    static DemoRegions apart(Duration delay) {
        return new DemoRegions(Map.of(), Set.of(), delay);
    }

    static DemoRegions parse(String nodes, String links, String delayMillis) {
        Splitter words = Splitter.on(' ').omitEmptyStrings();
        Map<Integer, String> byPort = new HashMap<>();
        words.withKeyValueSeparator('=').split(nodes).forEach((port, name) -> byPort.put(Integer.valueOf(port), name));
        return new DemoRegions(
                byPort,
                words.splitToStream(links)
                        .map(link -> Set.copyOf(Splitter.on('-').splitToList(link)))
                        .collect(Collectors.toSet()),
                Duration.ofMillis(Long.parseLong(delayMillis)));
    }

    /** The lines in the file of the {@link DemoLink}. A demo without regions has none. */
    String text() {
        if (byPort.isEmpty()) {
            return "";
        }
        StringBuilder text = new StringBuilder("regions");
        byPort.forEach((port, name) -> text.append(" " + port + "=" + name));
        text.append("\ncut-links");
        cuts.forEach(link -> text.append(" " + String.join("-", link)));
        return text + "\ndelay-millis " + delay.toMillis() + "\n";
    }

    DemoRegions with(DemoNode node) {
        if (node.region().isEmpty()) {
            return this;
        }
        Map<Integer, String> more = new HashMap<>(byPort);
        more.put(node.listen().port(), node.region());
        return new DemoRegions(more, cuts, delay);
    }

    DemoRegions withCut(Set<String> link, boolean isCut) {
        Set<Set<String>> links = new HashSet<>(cuts);
        if (isCut) {
            links.add(Set.copyOf(link));
        } else {
            links.remove(link);
        }
        return new DemoRegions(byPort, links, delay);
    }

    /** Whether a cut link is between the nodes at these ports. */
    boolean severs(int one, int other) {
        return cuts.contains(linkBetween(one, other));
    }

    /** What is added to a round trip between the nodes at these ports. */
    Duration delayBetween(int one, int other) {
        return linkBetween(one, other).isEmpty() ? Duration.ZERO : delay;
    }

    /** Empty within a region, and for a node that the demo has not started. */
    private Set<String> linkBetween(int one, int other) {
        String here = byPort.get(one);
        String there = byPort.get(other);
        return here == null || there == null || here.equals(there) ? Set.of() : Set.of(here, there);
    }

    /** One for each pair of regions. */
    List<DemoRegionLink> links() {
        List<String> names = NAMES.stream().filter(byPort::containsValue).toList();
        List<DemoRegionLink> links = new ArrayList<>();
        for (int first = 0; first < names.size(); first++) {
            for (String second : names.subList(first + 1, names.size())) {
                links.add(DemoRegionLink.newBuilder()
                        .addRegions(names.get(first))
                        .addRegions(second)
                        .setCut(cuts.contains(Set.of(names.get(first), second)))
                        .setDelayMillis((int) delay.toMillis())
                        .build());
            }
        }
        return links;
    }
}
