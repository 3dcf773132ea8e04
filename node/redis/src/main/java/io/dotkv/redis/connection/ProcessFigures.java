package io.dotkv.redis.connection;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** What the operating system tells of this process. A figure that it does not tell is left out. */
final class ProcessFigures {
    /** Linux counts processor time in hundredths of a second, on all its architectures of today. */
    private static final double TICKS_PER_SECOND = 100;

    private static final Pattern RESIDENT = Pattern.compile("VmRSS:\\s*(\\d+) kB");

    private ProcessFigures() {}

    /** As {@code uname -srm} prints it. Redisson concludes from it how Lua packs numbers. */
    static String operatingSystem() {
        return System.getProperty("os.name") + " " + System.getProperty("os.version") + " "
                + System.getProperty("os.arch").replace("amd64", "x86_64");
    }

    static Optional<Long> residentBytes() {
        return read("status")
                .map(RESIDENT::matcher)
                .filter(Matcher::find)
                .map(line -> Long.parseLong(line.group(1)) << 10);
    }

    /** The section {@code cpu} of {@code INFO}. */
    static List<String> cpu() {
        // After the name in parentheses comes field 3. Fields 14 to 17 are the times, each user before system.
        return read("stat")
                .map(line -> line.substring(line.lastIndexOf(')') + 2).split(" ", -1))
                .map(fields -> List.of(
                        seconds("used_cpu_sys", fields[12]),
                        seconds("used_cpu_user", fields[11]),
                        seconds("used_cpu_sys_children", fields[14]),
                        seconds("used_cpu_user_children", fields[13])))
                .orElse(List.of());
    }

    private static String seconds(String name, String ticks) {
        return String.format(Locale.ROOT, "%s:%.6f", name, Long.parseLong(ticks) / TICKS_PER_SECOND);
    }

    private static Optional<String> read(String file) {
        try {
            return Optional.of(Files.readString(Path.of("/proc/self", file), StandardCharsets.ISO_8859_1));
        } catch (IOException notLinux) {
            return Optional.empty();
        }
    }
}
