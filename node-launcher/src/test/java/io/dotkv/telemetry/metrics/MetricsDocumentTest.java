package io.dotkv.telemetry.metrics;

import static io.dotkv.telemetry.metrics.DocumentedMetric.matches;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Compares the list with the sources, which also have the metrics that only some nodes export. */
class MetricsDocumentTest {
    private static final Pattern DEFINITION =
            Pattern.compile("\\b(gauge|counter|histogram)s?\\(\\s*\"([\\w.]+)\",\\s*\"(\\w*)\",\\s*\"([^\"]*)\"");

    @Test
    void theListHasExactlyTheDefinedMetricsWithTypeUnitAndHelp() throws IOException {
        Map<String, DocumentedMetric> listed = new TreeMap<>(DocumentedMetric.all());
        Matcher defined = DEFINITION.matcher(sources());
        while (defined.find()) {
            String unit = Map.of("s", "seconds", "By", "bytes").getOrDefault(defined.group(3), "1");
            String name = defined.group(2).replace('.', '_')
                    + (unit.equals("1") ? "" : "_" + unit)
                    + (defined.group(1).equals("counter") ? "_total" : "");
            DocumentedMetric row =
                    Objects.requireNonNull(listed.remove(name), name + " has no row in docs/reference/metrics.md");
            assertThat(List.of(row.type(), row.unit())).as(name).containsExactly(defined.group(1), unit);
            assertThat(row.meaning()).startsWith(defined.group(4));
        }
        assertThat(listed).as("listed and not defined").containsOnlyKeys("target_info");
    }

    @Test
    void eachAlertUsesListedMetricsAndHasARunbookAndATest() throws IOException {
        String rules = Files.readString(Path.of("../monitoring/alerts.yaml"));
        List<String> alerts = matches("alert: (\\w+)", rules);

        assertThat(matches("\\b((?:dotkv|jvm|process|grpc)_\\w+?)(?:_bucket|_count)?\\b", rules))
                .isNotEmpty()
                .isSubsetOf(DocumentedMetric.all().keySet());
        assertThat(matches("(?m)^### (\\w+)", Files.readString(Path.of("../docs/operate/troubleshoot.md"))))
                .isEqualTo(alerts);
        assertThat(matches("docs/operate/troubleshoot.md#(\\w+)", rules))
                .usingElementComparator(String.CASE_INSENSITIVE_ORDER)
                .isEqualTo(alerts);
        assertThat(matches("alertname=\"(\\w+)", Files.readString(Path.of("../monitoring/alerts-test.yaml"))))
                .isEqualTo(alerts);
    }

    private static String sources() throws IOException {
        StringBuilder text = new StringBuilder();
        for (String folder : List.of("../node/telemetry", "../engines")) {
            try (Stream<Path> files = Files.walk(Path.of(folder))) {
                for (Path file : files.filter(each -> each.toString().matches(".*/src/main/.*\\.java"))
                        .toList()) {
                    text.append(Files.readString(file));
                }
            }
        }
        return text.toString();
    }
}
