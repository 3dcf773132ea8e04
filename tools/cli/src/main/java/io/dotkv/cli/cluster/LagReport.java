package io.dotkv.cli.cluster;

import io.dotkv.cli.api.DisplayText;
import io.dotkv.client.admin.cluster.NodeLag;
import io.dotkv.client.admin.cluster.NodeReport;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Says what nodes lack. Pure. */
final class LagReport {
    private LagReport() {}

    /** In a few words. */
    static String words(NodeLag lag) {
        String events = DisplayText.count(lag.events(), "event", "events");
        if (!lag.isKnown()) {
            return "not known"
                    + lag.unknownSince()
                            .map(time -> " for " + DisplayText.span(time.toMillis()))
                            .orElse("")
                    + (lag.events() == 0 ? "" : ", up to " + events);
        }
        return lag.oldest()
                .map(age -> events + ", " + DisplayText.span(age.toMillis()))
                .orElse("nothing");
    }

    /** That it is not known what a node lacks, as a sentence; empty when it is known. */
    static Optional<String> doubt(NodeReport node) {
        return node.lag()
                .flatMap(NodeLag::unknownSince)
                .map(time -> "What " + node.node() + " lacks is not known: it has not pulled from another node for "
                        + DisplayText.span(time.toMillis()) + ". Its log says why.");
    }

    /** The age of the oldest write that is not everywhere, by the name of a node that lacks it. */
    static Optional<Map.Entry<String, Duration>> oldest(List<NodeReport> nodes) {
        return nodes.stream()
                .flatMap(node -> node.lag().flatMap(NodeLag::oldest).map(age -> Map.entry(node.node(), age)).stream())
                .max(Map.Entry.comparingByValue());
    }

    /** The same as a sentence. */
    static Optional<String> oldestSentence(List<NodeReport> nodes) {
        return oldest(nodes)
                .map(oldest -> "The oldest write that is not on all of its replicas is "
                        + DisplayText.span(oldest.getValue().toMillis()) + " old: " + oldest.getKey() + " lacks it.");
    }
}
