package io.dotkv.cli.node;

import io.dotkv.cli.api.Console;
import io.dotkv.cli.api.Table;
import io.dotkv.client.internal.CallTraces;
import io.dotkv.proto.node.v1.TraceSpan;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Prints the spans of a trace as a tree. Children are in the order in which they started. */
final class TracePrinter {
    private final Table table = new Table().row("STEP", "NODE", "START MS", " TOOK MS", "DETAILS");
    private final Map<String, List<TraceSpan>> children;
    private final long originNanos;

    private TracePrinter(List<TraceSpan> spans, long originNanos) {
        this.children = spans.stream()
                .sorted(Comparator.comparingLong(TraceSpan::getStartUnixNanos))
                .collect(Collectors.groupingBy(TraceSpan::getParentSpanId, HashMap::new, Collectors.toList()));
        this.originNanos = originNanos;
    }

    static void print(CallTraces.Fetched call, Console console) {
        List<TraceSpan> spans = call.trace().getSpansList();
        Set<String> ids = spans.stream().map(TraceSpan::getSpanId).collect(Collectors.toSet());
        List<TraceSpan> roots = spans.stream()
                .filter(span -> !ids.contains(span.getParentSpanId()))
                .toList();
        if (roots.isEmpty()) {
            console.say("No trace of the call to " + call.endpoint() + ": "
                    + (call.problem().isEmpty()
                            ? "the call has not arrived, or the node is at its limit traces-per-second."
                            : call.problem()));
            return;
        }
        console.say("Trace " + call.traceId() + " of the call to " + call.endpoint() + ":");
        TracePrinter printer = new TracePrinter(spans, roots.getFirst().getStartUnixNanos());
        roots.forEach(root -> printer.add(root, "", ""));
        printer.table.printTo(console.err());
        call.trace()
                .getUnansweredList()
                .forEach(node -> console.say("The steps on " + node + " are missing: it did not answer."));
    }

    private void add(TraceSpan span, String branch, String indent) {
        String name = span.getName().substring(span.getName().lastIndexOf('.') + 1);
        table.row(
                branch + name,
                span.getNode(),
                millis(span.getStartUnixNanos() - originNanos),
                millis(span.getDurationNanos()),
                details(span));
        List<TraceSpan> below = Objects.requireNonNullElse(children.remove(span.getSpanId()), List.of());
        for (int index = 0; index < below.size(); index++) {
            boolean isLast = index == below.size() - 1;
            add(below.get(index), indent + (isLast ? "└─ " : "├─ "), indent + (isLast ? "   " : "│  "));
        }
    }

    private static String details(TraceSpan span) {
        StringBuilder details = new StringBuilder();
        new TreeMap<>(span.getAttributesMap())
                .forEach((name, value) -> details.append(name.replace("dotkv.", ""))
                        .append('=')
                        .append(value)
                        .append(' '));
        return details + (span.getRunning() ? "(still running)" : "");
    }

    private static String millis(long nanos) {
        return String.format(Locale.ROOT, "%8.2f", nanos / 1e6);
    }
}
