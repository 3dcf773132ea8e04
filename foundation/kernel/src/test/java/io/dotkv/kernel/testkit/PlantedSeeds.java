package io.dotkv.kernel.testkit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import java.util.stream.LongStream;

/**
 * The seeds under which planted faults show, in a file with a seed and a fault on each line.
 *
 * <p>The recorded seed is tried first. A change of the code can give that seed another run. Then the seeds from 1 on
 * are searched, which takes longer and passes all the same. {@code make seeds} records what the search finds. Since a
 * search takes an unknown time, the tests have the tag {@code planted}, which {@code make test} omits.
 */
public final class PlantedSeeds {
    private final Path file;
    private final boolean isRecording;

    PlantedSeeds(Path file, boolean isRecording) {
        this.file = file;
        this.isRecording = isRecording;
    }

    /** Those of a test, which runs in the folder of its module. */
    public static PlantedSeeds of(Class<?> test) {
        return new PlantedSeeds(
                Path.of("src/test/resources/planted", test.getSimpleName() + ".txt"),
                Boolean.getBoolean("dotkv.seeds.record"));
    }

    /**
     * Demands a seed under which the fault shows.
     *
     * @param limit the last seed of the search
     * @param shows runs one seed with the fault planted
     */
    public void assertFound(String fault, int limit, LongPredicate shows) {
        Long recorded;
        // Tests of one class may run side by side.
        synchronized (PlantedSeeds.class) {
            recorded = read().get(fault);
        }
        if (recorded != null && shows.test(recorded)) {
            return;
        }
        long found = LongStream.rangeClosed(1, limit)
                .filter(shows)
                .findFirst()
                .orElseThrow(() -> new AssertionError("\"" + fault + "\" does not show within " + limit + " seeds"));
        System.out.println("\"" + fault + "\" shows at seed " + found + " of " + limit + "; make seeds records that");
        if (isRecording) {
            synchronized (PlantedSeeds.class) {
                Map<String, Long> seeds = read();
                seeds.put(fault, found);
                write(seeds);
            }
        }
    }

    private Map<String, Long> read() {
        Map<String, Long> seeds = new TreeMap<>();
        try {
            if (Files.exists(file)) {
                Files.readAllLines(file).stream()
                        .map(line -> line.split(" ", 2))
                        .forEach(words -> seeds.put(words[1], Long.valueOf(words[0])));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return seeds;
    }

    private void write(Map<String, Long> seeds) {
        try {
            Files.createDirectories(file.getParent());
            Files.write(
                    file,
                    seeds.entrySet().stream()
                            .map(entry -> entry.getValue() + " " + entry.getKey())
                            .toList());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
