package io.dotkv.simulation;

import com.google.common.io.Resources;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;

/**
 * The seeds that failed earlier. They run before all others, for ever: the resource {@code seeds.txt} has a line for
 * each, with {@code no-loss} or {@code data-loss}, the seed, and what it found.
 */
public final class KnownSeeds {
    private KnownSeeds() {}

    /** A seed that failed once, under the options that it failed with. */
    public record Known(long seed, RunOptions options, String found) {}

    public static List<Known> all() {
        try {
            return Resources.readLines(Resources.getResource(KnownSeeds.class, "seeds.txt"), StandardCharsets.UTF_8)
                    .stream()
                    .filter(line -> !line.isBlank() && !line.startsWith("#"))
                    .map(KnownSeeds::known)
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Known known(String line) {
        String[] words = line.split(" ", 3);
        String[] kinds = words[0].split(",", 2);
        RunOptions options =
                kinds[0].equals("data-loss") ? RunOptions.defaults().withDataLoss() : RunOptions.defaults();
        return new Known(
                Long.parseLong(words[1]),
                kinds.length == 1
                        ? options
                        : options.with(RunOptions.Workload.valueOf(kinds[1].toUpperCase(Locale.ROOT))),
                words[2]);
    }
}
