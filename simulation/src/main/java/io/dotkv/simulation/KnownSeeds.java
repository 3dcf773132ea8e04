package io.dotkv.simulation;

import com.google.common.base.Enums;
import com.google.common.io.Resources;
import io.dotkv.simulation.machine.SimulatedEngine;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;

/**
 * The seeds that have failed, and whose defects no test holds yet. They run before all others: the resource
 * {@code seeds.txt} has a line for each, with {@code no-loss} or {@code data-loss}, the seed, and what it found.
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
        List<String> kinds = List.of(words[0].toUpperCase(Locale.ROOT).split(",", -1));
        RunOptions options = switch (kinds.getFirst()) {
            case "NO-LOSS" -> RunOptions.defaults();
            case "DATA-LOSS" -> RunOptions.defaults().withDataLoss();
            default -> throw new IllegalStateException("a line of seeds.txt begins with no-loss or data-loss: " + line);
        };
        for (String kind : kinds.subList(1, kinds.size())) {
            if (kind.equals("REGIONS")) {
                options = options.withRegions();
            } else if (kind.equals("RULES")) {
                options = options.withRules();
            } else if (Enums.getIfPresent(SimulatedEngine.class, kind).isPresent()) {
                options = options.with(SimulatedEngine.valueOf(kind));
            } else {
                options = options.with(RunOptions.Workload.valueOf(kind));
            }
        }
        return new Known(Long.parseLong(words[1]), options, words[2]);
    }
}
