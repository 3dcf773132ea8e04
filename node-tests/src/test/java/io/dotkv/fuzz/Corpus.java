package io.dotkv.fuzz;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** The committed inputs of a target: a file with one input per line, in base64. */
final class Corpus {
    private static final Path FOLDER = Path.of("src/test/resources/fuzz");

    private Corpus() {}

    static List<byte[]> of(FuzzTarget target) throws IOException {
        Path file = FOLDER.resolve(target + ".txt");
        return Files.exists(file)
                ? Files.readAllLines(file).stream()
                        .map(Base64.getDecoder()::decode)
                        .toList()
                : List.of();
    }

    static void unpack(List<byte[]> inputs, Path folder) throws IOException {
        Files.createDirectories(folder);
        for (int index = 0; index < inputs.size(); index++) {
            Files.write(folder.resolve("committed-" + index), inputs.get(index));
        }
    }

    /** Replaces the inputs of a target by the files of a folder. */
    static void save(FuzzTarget target, Path folder) throws IOException {
        Set<String> lines = new TreeSet<>();
        try (var files = Files.newDirectoryStream(folder)) {
            for (Path file : files) {
                lines.add(Base64.getEncoder().encodeToString(Files.readAllBytes(file)));
            }
        }
        Files.write(FOLDER.resolve(target + ".txt"), lines);
    }
}
