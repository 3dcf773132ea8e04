package io.dotkv.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A line between a {@link HostProcess} and its {@link NodeHost}.
 *
 * @param call the number of the request, which its answer repeats; 0 in a line of the log
 */
record HostLine(long call, Kind kind, List<String> words) {
    private static final Pattern START_OF_LINE =
            Pattern.compile(Stream.of(Kind.values()).map(Kind::name).collect(joining("|", "\\d+ (", ")( |$)")));

    /** Each with its words. A node has the number of the call that started it. */
    enum Kind {
        /** The level of the log, the routes as {@code port=port,port=port}, and the options. Gives the two ports. */
        START,
        /** The node, and the members that it should know to be alive. Gives a boolean. */
        IS_READY,
        /** The node. */
        STOP,
        /** What the request gives. */
        DONE,
        /** Why the options are not valid. */
        INVALID,
        /** Why the node cannot have its files or ports. */
        UNABLE,
        /** Any other cause. */
        FAILED,
        /** The level, the logger and the text. */
        LOG
    }

    /** A line of another form is one for the log: a debugger or a log of the JVM writes to the same output. */
    static HostLine parse(String text) {
        if (!START_OF_LINE.matcher(text).lookingAt()) {
            return new HostLine(0, Kind.LOG, List.of("WARN", "io.dotkv.testkit", text));
        }
        List<String> all = Stream.of(text.split(" ", -1))
                .map(word -> URLDecoder.decode(word, UTF_8))
                .toList();
        return new HostLine(Long.parseLong(all.get(0)), Kind.valueOf(all.get(1)), all.subList(2, all.size()));
    }

    String text() {
        return Stream.concat(Stream.of(Long.toString(call), kind.name()), words.stream())
                .map(word -> URLEncoder.encode(word, UTF_8))
                .collect(joining(" "));
    }
}
