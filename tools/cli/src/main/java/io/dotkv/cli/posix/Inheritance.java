package io.dotkv.cli.posix;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * The environment and the open files that this program got from its caller. The start script tells what Java cannot
 * know: which files were open before Java opened its own, and the caller's {@code LC_ALL}, which the script changes.
 */
public final class Inheritance {
    private static final String FILES = "dotkv.caller.files";
    private static final String LOCALE = "dotkv.caller.locale";

    private Inheritance() {}

    /** The caller's variables and one more, as NAME=VALUE with one character for each byte. */
    static List<String> environmentWith(String variable) {
        String locale = System.getProperty(LOCALE);
        Stream<String> callers = locale == null
                ? ownEnvironment()
                : Stream.concat(ownEnvironment().filter(each -> !each.startsWith("LC_ALL=")), Stream.of(bytes(locale)));
        String name = variable.substring(0, variable.indexOf('=') + 1);
        return Stream.concat(
                        callers.filter(each -> !each.isEmpty() && !each.startsWith(name)), Stream.of(bytes(variable)))
                .toList();
    }

    /** Gives a program that Java starts the caller's {@code LC_ALL}. */
    public static void restoreLocale(Map<String, String> environment) {
        String locale = System.getProperty(LOCALE);
        if (locale != null && locale.isEmpty()) {
            environment.remove("LC_ALL");
        } else if (locale != null) {
            environment.put("LC_ALL", locale.substring(locale.indexOf('=') + 1));
        }
    }

    /** Linux shows the bytes, which need not be text. */
    private static Stream<String> ownEnvironment() {
        try {
            return Stream.of(
                    Files.readString(Path.of("/proc/self/environ"), ISO_8859_1).split("\0", -1));
        } catch (IOException notShown) {
            return System.getenv().entrySet().stream().map(each -> bytes(each.getKey() + "=" + each.getValue()));
        }
    }

    /** The UTF-8 of a text, with one character for each byte. */
    static String bytes(String text) {
        return new String(text.getBytes(UTF_8), ISO_8859_1);
    }

    /** Keeps the files and sockets that this process opened itself from the programs that it starts. */
    static void withholdOwnFiles() {
        List<String> callers = List.of(("0,1,2," + System.getProperty(FILES, "")).split(",", -1));
        for (String open : Objects.requireNonNullElse(new File("/dev/fd").list(), new String[0])) {
            if (!callers.contains(open)) {
                LibC.closeOnExec(Integer.parseInt(open));
            }
        }
    }
}
