package io.dotkv.cli.node;

import io.dotkv.cli.api.CommandTraces;
import io.dotkv.cli.api.Connection;
import io.dotkv.cli.api.Console;
import io.dotkv.cli.api.Table;
import io.dotkv.client.DotKv;
import io.dotkv.client.admin.node.RequestTrace;
import io.dotkv.client.admin.node.RequestTrace.Span;
import io.dotkv.client.call.DotKvException;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/** Prints the spans of a trace as a tree. Children are in the order in which they started. */
final class TracePrinter {
    private static final Duration FETCH = Duration.ofSeconds(3);

    private final Table table = new Table().row("STEP", "NODE", "START MS", " TOOK MS", "DETAILS");
    private final Map<String, List<Span>> children;
    private final Instant origin;

    private TracePrinter(List<Span> spans, Instant origin) {
        this.children = spans.stream()
                .sorted(Comparator.comparing(Span::start))
                .collect(Collectors.groupingBy(Span::parentId, HashMap::new, Collectors.toList()));
        this.origin = origin;
    }

    /** Fetches the trace of a call, and prints it. The client of the command is closed by now. */
    static void print(CommandTraces.Sent call, Console console) {
        try (DotKv db = Connection.open(Connection.to(List.of(call.node()), FETCH, call.credentials()))) {
            print(call, db.admin().node(call.node()).trace(call.traceId()), console);
        } catch (DotKvException failure) {
            console.say("No trace of the call to " + call.node() + ": " + failure.getMessage());
        }
    }

    private static void print(CommandTraces.Sent call, RequestTrace trace, Console console) {
        List<Span> spans = trace.spans();
        Set<String> ids = spans.stream().map(Span::id).collect(Collectors.toSet());
        List<Span> roots =
                spans.stream().filter(span -> !ids.contains(span.parentId())).toList();
        if (roots.isEmpty()) {
            console.say("No trace of the call to " + call.node()
                    + ": the call has not arrived, or the node is at its limit traces-per-second.");
            return;
        }
        console.say("Trace " + call.traceId() + " of the call to " + call.node() + ":");
        TracePrinter printer = new TracePrinter(spans, roots.getFirst().start());
        roots.forEach(root -> printer.add(root, "", ""));
        printer.table.printTo(console.err());
        trace.unanswered().forEach(node -> console.say("The steps on " + node + " are missing: it did not answer."));
    }

    private void add(Span span, String branch, String indent) {
        String name = span.name().substring(span.name().lastIndexOf('.') + 1);
        table.row(
                branch + name,
                span.node(),
                millis(Duration.between(origin, span.start())),
                millis(span.duration()),
                details(span));
        List<Span> below = Objects.requireNonNullElse(children.remove(span.id()), List.of());
        for (int index = 0; index < below.size(); index++) {
            boolean isLast = index == below.size() - 1;
            add(below.get(index), indent + (isLast ? "└─ " : "├─ "), indent + (isLast ? "   " : "│  "));
        }
    }

    private static String details(Span span) {
        StringBuilder details = new StringBuilder();
        span.attributes()
                .forEach((name, value) -> details.append(name.replace("dotkv.", ""))
                        .append('=')
                        .append(value)
                        .append(' '));
        return details + (span.isRunning() ? "(still running)" : "");
    }

    private static String millis(Duration time) {
        return String.format(Locale.ROOT, "%8.2f", time.toNanos() / 1e6);
    }
}
