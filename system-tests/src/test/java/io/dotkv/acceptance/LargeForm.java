package io.dotkv.acceptance;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Splitter;
import com.google.common.io.Resources;
import java.io.IOException;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A line of {@code large-commands.txt} or {@code large-rpcs.txt}, which explain it.
 *
 * @param source the key of which each client first gets a copy; empty for none
 */
record LargeForm(boolean isInGate, boolean isStrict, String source, String text) {
    static final String BIG = "b".repeat(1_000_000);
    private static final List<String> WORDS =
            IntStream.range(0, 20).mapToObj(at -> at + "w".repeat(50_000)).toList();

    static List<LargeForm> allIn(String resource) throws IOException {
        return linesOf(resource)
                .filter(line -> !line.startsWith("-"))
                .map(LargeForm::parse)
                .toList();
    }

    /** The names that have a form, or are said to need none. */
    static List<String> namesIn(String resource) throws IOException {
        return linesOf(resource)
                .flatMap(line -> line.startsWith("-")
                        ? Splitter.on(' ').splitToStream(line).skip(1)
                        : Stream.of(parse(line).name()))
                .toList();
    }

    private static Stream<String> linesOf(String resource) throws IOException {
        return Resources.readLines(Resources.getResource(resource), UTF_8).stream()
                .filter(line -> !line.isEmpty() && !line.startsWith("#"));
    }

    static LargeForm parse(String line) {
        List<String> parts = Splitter.on(" > ").splitToList(line.replaceFirst("^(\\* )?(strict )?", ""));
        return new LargeForm(
                line.startsWith("*"),
                line.matches("(\\* )?strict .*"),
                parts.size() > 1 ? parts.getFirst() : "",
                parts.getLast());
    }

    /** Another command in the same database. */
    LargeForm beside(String other) {
        return new LargeForm(isInGate, isStrict, "", other);
    }

    /** The command that gives a client its copy. The strict database copies only within a group. */
    LargeForm copy() {
        return beside(isStrict ? "set OWN " + source : "copy " + source + " OWN");
    }

    /** What {@code -Ddotkv.large} matches. */
    String label() {
        return isStrict ? "strict " + text : text;
    }

    String name() {
        return text.substring(0, text.indexOf(' '));
    }

    /** The words of the command for the client with this key. */
    List<Object> words(String own, byte[] dumped) {
        return Splitter.on(' ')
                .splitToStream(text)
                .<Object>flatMap(word -> switch (word) {
                    case "BIG" -> Stream.of(BIG);
                    case "DUMPED" -> Stream.of((Object) dumped);
                    case "WORDS" -> WORDS.stream();
                    case "PAGES" -> each(at -> Stream.of("page:" + at));
                    case "NAMES" -> each(at -> Stream.of("f" + at));
                    case "PAIRS" -> each(at -> Stream.of("f" + at, WORDS.get(at)));
                    case "SCORED" -> each(at -> Stream.of("0", WORDS.get(at)));
                    case "PLACES" -> each(at -> Stream.of("1", "1", WORDS.get(at)));
                    case "OWNS" -> each(at -> Stream.of(own + ":" + at, WORDS.get(at)));
                    case "OWNED" -> each(at -> Stream.of(own + ":" + at));
                    default -> Stream.of(word.replace("OWN", own));
                })
                .toList();
    }

    private static Stream<String> each(IntFunction<Stream<String>> words) {
        return IntStream.range(0, WORDS.size()).mapToObj(words).flatMap(some -> some);
    }
}
