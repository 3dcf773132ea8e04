package io.dotkv.launcher.precheck;

import io.dotkv.cli.api.UsageException;
import io.dotkv.redis.resp.BadFrameException;
import io.dotkv.redis.resp.InlineWords;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * A directive in a configuration of Redis. Any line can hold a password, so a message names its place, and never quotes
 * it.
 *
 * @param name in lower case
 * @param number counts from 1
 */
record ConfigLine(String name, List<String> values, Path file, int number) {

    private static final Pattern DIRECTIVE = Pattern.compile("[a-z][a-z0-9_.-]*");

    /** These take a list, which a template may leave empty. */
    private static final Set<String> WITHOUT_VALUE = Set.of(
            "save", "bind", "rdma-bind", "client-output-buffer-limit", "latency-tracking-info-percentiles", "sentinel");

    /** @throws UsageException if Redis would refuse the form of the line */
    static ConfigLine of(String text, Path file, int number) {
        ConfigLine unknown = new ConfigLine("", List.of(), file, number);
        List<String> words = unknown.wordsOf(text);
        String name = words.isEmpty() ? "" : words.getFirst().toLowerCase(Locale.ROOT);
        UsageException.refuse(
                !DIRECTIVE.matcher(name).matches() || (words.size() == 1 && !WITHOUT_VALUE.contains(name)),
                unknown.place() + " is no directive of Redis, which has a name, a space and a value");
        return new ConfigLine(name, words.subList(1, words.size()), file, number);
    }

    private List<String> wordsOf(String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        try {
            return InlineWords.of(bytes, bytes.length).stream()
                    .map(word -> new String(word.array(), StandardCharsets.UTF_8))
                    .toList();
        } catch (BadFrameException _) {
            throw new UsageException(place() + " has unbalanced quotes");
        }
    }

    String place() {
        return "line " + number + " of " + file;
    }

    /** @throws UsageException if it has several */
    String onlyValue() {
        UsageException.refuse(
                values.size() != 1,
                place() + " has several values. Put one with spaces in quotes, and a comment on a line of its own");
        return values.getFirst();
    }
}
