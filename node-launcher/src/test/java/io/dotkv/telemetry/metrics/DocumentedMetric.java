package io.dotkv.telemetry.metrics;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** A row of the list in {@code docs/reference/metrics.md}. */
public record DocumentedMetric(String name, String type, String unit, List<String> labels, String meaning) {
    private static final Pattern ROW =
            Pattern.compile("(?m)^\\| `(\\w+)` \\| (\\w+) \\| (\\w+) \\| (.*?) \\| (.*) \\|$");

    public static Map<String, DocumentedMetric> all() throws IOException {
        return ROW.matcher(Files.readString(Path.of("../docs/reference/metrics.md")))
                .results()
                .map(row -> new DocumentedMetric(
                        row.group(1), row.group(2), row.group(3), matches("(\\w+)", row.group(4)), row.group(5)))
                .collect(Collectors.toMap(DocumentedMetric::name, row -> row));
    }

    /** The first group of each match. */
    public static List<String> matches(String pattern, String text) {
        return Pattern.compile(pattern)
                .matcher(text)
                .results()
                .map(match -> match.group(1))
                .toList();
    }
}
