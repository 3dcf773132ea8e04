package io.dotkv.redis;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Lists;
import io.dotkv.launcher.RespClient;
import io.dotkv.launcher.node.SharedNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** All that a real Valkey lists of itself is either answered, or refused with advice. */
@ExtendWith(SharedNode.class)
@Tag("integration")
final class ValkeySurfaceTest {
    private static final Pattern ADVICE = Pattern.compile("-.*[.-] Use .*");
    private static final Pattern NOT_UNDERSTOOD =
            Pattern.compile("-ERR (unknown|syntax error|wrong number|Unsupported|Unrecognized|This instance|Syntax).*");

    /** These would disturb the walk, or wait for a lease. Only their documentation is compared. */
    private static final Set<String> UNSENT = Set.of("client|kill", "client|reply", "function|flush");

    /** These change their connection, so each gets a new one. */
    private static final Pattern STATEFUL =
            Pattern.compile("client.*|.*subscribe|hello|monitor|multi|quit|select|watch");

    /** Libraries compare the whole error of these. */
    private static final Pattern PROBES = Pattern.compile("cluster\\|(info|keyslot|myid|nodes|shards|slots)");

    @Test
    void eachCommandWithEachOfItsOptionsIsAnsweredOrGetsAdvice(@TempDir Path directory) throws IOException {
        try (ValkeyServer server = ValkeyServer.start(directory);
                RespClient valkey = server.client();
                RespClient node = SharedNode.redis()) {
            Map<String, Map<String, Object>> ours = docsOf(node.call("COMMAND", "DOCS"));
            List<String> faults = new ArrayList<>();
            docsOf(valkey.call("COMMAND", "DOCS")).forEach((name, docs) -> {
                if (!docs.containsKey("subcommands") && !PROBES.matcher(name).matches()) {
                    for (List<String> form : formsOf(argumentsOf(docs))) {
                        String fault = faultOf(name, form, ours.get(name), node, valkey);
                        if (!fault.isEmpty()) {
                            faults.add(name + " " + form + ": " + fault);
                        }
                    }
                }
            });

            assertThat(faults).isEmpty();
            assertThat(ours.keySet().stream()
                            .filter(name -> !name.contains("|"))
                            .toList())
                    .isEqualTo(node.call("COMMAND", "LIST"));
        }
    }

    @Test
    void getKeysFindsTheKeysThatValkeyFinds(@TempDir Path directory) throws IOException {
        try (ValkeyServer server = ValkeyServer.start(directory);
                RespClient valkey = server.client();
                RespClient node = SharedNode.redis()) {
            List<String> requests = new ArrayList<>(List.of(
                    "sort a by store get store",
                    "sort a store b store c",
                    "sort_ro a store b",
                    "georadiusbymember a store 1 m",
                    "zunionstore a 3 b c",
                    "lmpop 0 a left",
                    "xread count 1 block 1",
                    "eval script 0",
                    "object help"));
            Set<String> ours = docsOf(node.call("COMMAND", "DOCS")).keySet();
            docsOf(valkey.call("COMMAND", "DOCS")).forEach((name, docs) -> {
                for (List<String> form : formsOf(argumentsOf(docs))) {
                    if (ours.contains(name) && form.contains("@")) {
                        requests.add(name.replace('|', ' ') + " " + withDistinctKeys(form));
                    }
                }
            });

            // Valkey runs this request, and yet finds no keys in it.
            requests.remove("pfmerge k0");

            assertThat(requests).hasSizeGreaterThan(300).allSatisfy(request -> {
                Object[] words = ("command getkeys " + request).split(" ", -1);
                assertThat(node.text(words)).as(request).isEqualTo(valkey.text(words));
            });
        }
    }

    private static String withDistinctKeys(List<String> form) {
        return Pattern.compile("@").matcher(String.join(" ", form)).replaceAll(key -> "k" + key.start());
    }

    /** Empty if there is none. */
    private static String faultOf(
            String name, List<String> form, @Nullable Map<String, Object> docs, RespClient node, RespClient valkey) {
        String key = "{walk" + name + form.hashCode() + "}";
        Object[] words = Stream.concat(
                        Stream.of(name.split("\\|", -1)), form.stream().map(word -> word.replace("@", key)))
                .toArray();
        String reply = "";
        if (!UNSENT.contains(name) && !STATEFUL.matcher(name).matches()) {
            reply = node.text(words);
        } else if (!UNSENT.contains(name)) {
            try (RespClient client = SharedNode.redis()) {
                reply = client.text(words);
            }
        }
        if (ADVICE.matcher(reply).matches()) {
            return "";
        } else if (docs == null) {
            return name.endsWith("|help") && reply.startsWith("[") ? "" : "no advice and no documentation: " + reply;
        } else if (NOT_UNDERSTOOD.matcher(reply).matches()) {
            // Some options are valid only together with others. Valkey gets no command that manages servers.
            return !"server".equals(docs.get("group")) && valkey.text(words).equals(reply) ? "" : reply;
        }
        Set<String> documented =
                formsOf(argumentsOf(docs)).stream().flatMap(List::stream).collect(Collectors.toSet());
        return form.stream().filter(word -> word.matches("[A-Z-]+")).allMatch(documented::contains)
                ? ""
                : "not in COMMAND DOCS";
    }

    /** The shortest request, and then one for each option and each alternative. A key is {@code @}. */
    private static List<List<String>> formsOf(List<Map<String, Object>> arguments) {
        List<List<List<String>>> choices =
                arguments.stream().map(ValkeySurfaceTest::choicesOf).toList();
        Set<List<String>> forms = new LinkedHashSet<>();
        forms.add(choices.stream().flatMap(each -> each.getFirst().stream()).toList());
        for (int varied = 0; varied < choices.size(); varied++) {
            for (List<String> choice : choices.get(varied)) {
                List<String> form = new ArrayList<>();
                for (int at = 0; at < choices.size(); at++) {
                    form.addAll(at == varied ? choice : choices.get(at).getFirst());
                }
                forms.add(form);
            }
        }
        return List.copyOf(forms);
    }

    private static List<List<String>> choicesOf(Map<String, Object> argument) {
        List<List<String>> values = switch (String.valueOf(argument.get("type"))) {
            case "oneof" ->
                argumentsOf(argument).stream()
                        .flatMap(each -> choicesOf(each).stream())
                        .toList();
            case "block" -> formsOf(argumentsOf(argument));
            case "pure-token" -> List.of(List.of());
            case "key" -> List.of(List.of("@"));
            case "double" -> List.of(List.of("0.001"));
            default -> List.of(List.of("1"));
        };
        List<List<String>> choices = new ArrayList<>();
        if (String.valueOf(argument.get("flags")).contains("optional")) {
            choices.add(List.of());
        }
        values.forEach(words ->
                choices.add(Stream.concat(Stream.ofNullable((String) argument.get("token")), words.stream())
                        .toList()));
        return choices;
    }

    private static List<Map<String, Object>> argumentsOf(Map<String, Object> docs) {
        return ((List<?>) docs.getOrDefault("arguments", List.of()))
                .stream().map(ValkeySurfaceTest::mapOf).toList();
    }

    /** Those of commands and subcommands, by their names. */
    private static Map<String, Map<String, Object>> docsOf(@Nullable Object reply) {
        Map<String, Map<String, Object>> all = new TreeMap<>();
        mapOf(reply).forEach((name, fields) -> {
            all.put(name, mapOf(fields));
            all.putAll(docsOf(mapOf(fields).getOrDefault("subcommands", List.of())));
        });
        return all;
    }

    private static Map<String, Object> mapOf(@Nullable Object reply) {
        return Lists.partition((List<?>) Objects.requireNonNull(reply), 2).stream()
                .collect(Collectors.toMap(pair -> (String) pair.getFirst(), List::getLast));
    }

    @Test
    void eachFieldOfInfoIsGivenOrTheReferenceSaysWhatToUseInstead(@TempDir Path directory) throws IOException {
        String page = Files.readString(Path.of("../docs/reference/redis-monitoring.md"));
        List<String> leftOut = page.substring(page.indexOf("| left out |"))
                .lines()
                .takeWhile(line -> line.startsWith("|"))
                .flatMap(row -> Pattern.compile("`(.*?)`")
                        .matcher(row.substring(0, row.indexOf('|', 1)))
                        .results())
                .map(name -> name.group(1).replace("*", ".*"))
                .toList();
        try (ValkeyServer server = ValkeyServer.start(directory);
                RespClient valkey = server.client();
                RespClient node = SharedNode.redis()) {
            List<String> missing = new ArrayList<>(fieldsOf(valkey));
            missing.removeAll(fieldsOf(node));
            // These need a disk, or the files of Linux.
            missing.removeIf(field -> field.matches("rdb_changes_since_last_save|rdb_last_save_time")
                    || (!Files.exists(Path.of("/proc/self")) && field.matches("used_memory_rss.*|used_cpu_.*")));

            assertThat(missing)
                    .filteredOn(field -> leftOut.stream().noneMatch(field::matches))
                    .isEmpty();
            assertThat(leftOut)
                    .allMatch(name -> missing.stream().anyMatch(field -> field.matches(name)), "is left out");
        }
    }

    private static List<String> fieldsOf(RespClient client) {
        return client.text("INFO", "everything")
                .lines()
                .filter(line -> line.contains(":") && !line.matches("(cmdstat|errorstat|latency_percentiles)_.*"))
                .map(line -> line.substring(0, line.indexOf(':')))
                .toList();
    }
}
