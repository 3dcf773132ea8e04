package io.dotkv.acceptance;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.dotkv.launcher.Run;
import io.dotkv.launcher.ShellWords;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** Commands with the exit codes and the JSON that a release answered, as {@code releases/record} writes them. */
record Transcript(List<Step> steps) {
    /** The fields that later commands can use, as {@code <context>}. */
    private static final List<String> PASSED_ON = List.of("context", "id");

    /** @param line with its prompt: {@code $} if the command calls a node, {@code %} if not */
    record Step(String line, int exitCode, List<String> json) {}

    static Transcript of(List<String> lines) {
        List<Step> steps = new ArrayList<>();
        for (int index = 0; index < lines.size(); index++) {
            String line = lines.get(index);
            if (line.startsWith("$ ") || line.startsWith("% ")) {
                int exitCode = Integer.parseInt(lines.get(index + 1).substring("exit ".length()));
                List<String> json = lines.stream()
                        .skip(index + 2L)
                        .takeWhile(next -> !next.startsWith("$ ") && !next.startsWith("% "))
                        .toList();
                steps.add(new Step(line, exitCode, json));
            }
        }
        return new Transcript(steps);
    }

    /** What the release answered to a command. */
    JsonObject answerTo(String line) {
        Step step = steps.stream()
                .filter(each -> each.line.equals(line))
                .findFirst()
                .orElseThrow();
        return JsonParser.parseString(step.json.getFirst()).getAsJsonObject();
    }

    /**
     * Runs the commands with this version; what it answers otherwise than the release, or not at all.
     *
     * @param folder stands for {@code <dir>}
     * @param node the options that lead a command to its node
     */
    List<String> differences(JsonFacts compared, Path folder, String... node) {
        Map<String, String> fields = new HashMap<>(Map.of("dir", folder.toString()));
        List<String> differences = new ArrayList<>();
        for (Step step : steps) {
            Run run = run(step.line, fields, List.of(node));
            if (run.exitCode() != step.exitCode) {
                differences.add(
                        step.line + ": exit code " + run.exitCode() + ", not " + step.exitCode + ": " + run.err());
            } else if (!step.json.isEmpty()) {
                Set<String> missing = new TreeSet<>(compared.of(String.join("\n", step.json)));
                missing.removeAll(compared.of(run.out()));
                missing.forEach(fact -> differences.add(step.line + ": lacks " + fact));
                JsonFacts.parse(run.out()).forEach(value -> remember(value, fields));
            }
        }
        return differences;
    }

    /**
     * Prints the commands of a file with what the program on the class path answers. Takes the file, and the options
     * that lead a command to its node. The property {@code redis} is the URL of its Redis port. Output for people is no
     * promise, and is left out.
     */
    public static void main(String[] arguments) throws IOException {
        Map<String, String> fields = new HashMap<>(Map.of("dir", ".", "redis", System.getProperty("redis")));
        for (String line : Files.readAllLines(Path.of(arguments[0]))) {
            if (line.startsWith("$ ") || line.startsWith("% ")) {
                Run run = run(line, fields, List.of(arguments).subList(1, arguments.length));
                System.out.println(line + "\nexit " + run.exitCode());
                if (line.contains("-o json") || line.contains("--cloudevents")) {
                    for (JsonElement value : JsonFacts.parse(run.out())) {
                        System.out.println(value);
                        remember(value, fields);
                    }
                }
            }
        }
    }

    private static Run run(String line, Map<String, String> fields, List<String> node) {
        List<String> words = new ArrayList<>(ShellWords.of(line.substring(2)));
        fields.forEach((name, value) -> words.replaceAll(word -> word.replace("<" + name + ">", value)));
        if (line.startsWith("$")) {
            words.addAll(node);
        }
        return Run.of(words.toArray(String[]::new));
    }

    private static void remember(JsonElement value, Map<String, String> fields) {
        if (value instanceof JsonObject object) {
            PASSED_ON.stream()
                    .filter(object::has)
                    .forEach(name -> fields.put(name, object.get(name).getAsString()));
        }
    }
}
