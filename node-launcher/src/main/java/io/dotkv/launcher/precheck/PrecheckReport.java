package io.dotkv.launcher.precheck;

import com.google.common.collect.ImmutableMap;
import io.dotkv.cli.api.Console;
import io.dotkv.cli.api.DisplayText;
import io.dotkv.cli.api.Json;
import io.dotkv.cli.api.Table;
import io.dotkv.cli.format.Output;
import io.dotkv.cli.format.Progress;
import io.dotkv.transfer.TransferReport;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;

/** Shows the progress of a check, and prints its result. Any thread. */
final class PrecheckReport {

    private final Console console;
    private final RedisUsage usage;
    private final Progress progress;

    PrecheckReport(Console console, RedisUsage usage) {
        this.console = console;
        this.usage = usage;
        this.progress = new Progress(console);
    }

    synchronized void showProgress(LongSupplier done, long total) {
        if (progress.isDue()) {
            progress.show(
                    done.getAsLong(),
                    total,
                    TransferReport.percent(done.getAsLong(), total) + DisplayText.count(usage.keys(), "key", "keys"));
        }
    }

    synchronized void stop(String sentence) {
        progress.say(sentence.replaceFirst("(?<![.?])$", ".") + " The check is incomplete.");
    }

    /** Advice from an incomplete check would mislead, so only its JSON is printed, which says so. */
    synchronized void print(NodeAdvice advice, boolean isComplete, Output form) {
        progress.close();
        if (form == Output.JSON) {
            console.out().println(Json.of(json(advice, isComplete)));
        } else if (isComplete && form == Output.RAW) {
            advice.options().forEach(console.out()::println);
        } else if (isComplete) {
            printTable(advice);
        }
    }

    private void printTable(NodeAdvice advice) {
        Table table = new Table();
        usage.databases()
                .forEach((number, use) -> table.row(
                        "database " + number,
                        DisplayText.count(use.keys(), "key", "keys") + ", " + DisplayText.size(use.bytes())));
        if (!usage.databases().containsKey(1)) {
            table.row("database 1", usage.databasesInUse().contains(1) ? "selected by a client" : "no use was found");
        }
        addRows(table, "obstacles", sentences(usage.obstacles));
        addRows(table, "notes", sentences(usage.notes));
        if (!advice.rules().isEmpty()) {
            addRows(
                    table,
                    "rules",
                    advice.rules().stream().map(RuleAdvice::sentence).toList());
        }
        addRows(table, "options", advice.options());
        addRows(table, "settings", advice.settings());
        table.printTo(console.out());
    }

    private static void addRows(Table table, String label, List<String> lines) {
        table.row(label, lines.isEmpty() ? "none" : String.join("\n", lines));
    }

    private static List<String> sentences(Findings findings) {
        List<String> lines = new ArrayList<>();
        findings.kept().forEach(each -> lines.add(each.sentence()));
        if (findings.count() > lines.size()) {
            lines.add("and " + DisplayText.number(findings.count() - lines.size()) + " more");
        }
        return lines;
    }

    private Map<String, Object> json(NodeAdvice advice, boolean isComplete) {
        List<Map<String, Object>> databases = new ArrayList<>();
        usage.databases().forEach((number, use) -> {
            Map<String, Object> entry = new LinkedHashMap<>();
            entry.put("database", number);
            entry.put("keys", use.keys());
            entry.put("bytes", use.bytes());
            entry.put("cacheBytes", use.cacheBytes());
            databases.add(entry);
        });
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("complete", isComplete);
        json.put("databases", databases);
        json.put("usesDatabase1", usage.databasesInUse().contains(1));
        json.put("obstacleCount", usage.obstacles.count());
        json.put("obstacles", json(usage.obstacles));
        json.put("noteCount", usage.notes.count());
        json.put("notes", json(usage.notes));
        json.put("options", advice.options());
        json.put("settings", advice.settings());
        if (!advice.rules().isEmpty()) {
            json.put(
                    "rules",
                    advice.rules().stream()
                            .map(each -> ImmutableMap.of(
                                    "database",
                                    each.database(),
                                    "rule",
                                    each.rule().toString(),
                                    "message",
                                    each.sentence()))
                            .toList());
        }
        return json;
    }

    private static List<Map<String, Object>> json(Findings findings) {
        List<Map<String, Object>> entries = new ArrayList<>();
        for (Findings.Finding each : findings.kept()) {
            Map<String, Object> entry = new LinkedHashMap<>();
            entry.put("reason", each.topic());
            entry.putAll(each.facts());
            entry.put("message", each.sentence());
            entries.add(entry);
        }
        return entries;
    }
}
