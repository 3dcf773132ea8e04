package io.dotkv.launcher;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The files of the project, for tests that compare documents with the code. */
public final class Repository {
    public static final Path ROOT = Path.of("..").toAbsolutePath().normalize();

    private Repository() {}

    public static List<Path> files(Predicate<Path> which) {
        return sources(ROOT).filter(which).sorted().toList();
    }

    /** It does not enter the folders of the build, whose files come and go while tests run. */
    private static Stream<Path> sources(Path path) {
        if (!Files.isDirectory(path)) {
            return Stream.of(path);
        }
        try (Stream<Path> entries = Files.list(path)) {
            return entries
                    .filter(entry -> !entry.getFileName().toString().matches("\\.(?!ci$).*|target|node_modules"))
                    .toList()
                    .stream()
                    .flatMap(Repository::sources);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public static String text(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The text of all Java files that are not tests. */
    public static String mainCode() {
        return files(path -> path.toString().matches(".*/src/main/java/.*\\.java")).stream()
                .map(Repository::text)
                .collect(Collectors.joining());
    }

    /** The cells of each row below a table's header that begins with {@code heading}, in a page of the reference. */
    public static List<List<String>> rows(String page, String heading) {
        return Stream.of(text(ROOT.resolve("docs/reference").resolve(page)).split("\n\n", -1))
                .filter(block -> block.startsWith("| " + heading + " |"))
                .flatMap(table -> table.lines().skip(2))
                .map(row -> Stream.of(row.substring(1, row.length() - 1).split("\\|", -1))
                        .map(String::strip)
                        .toList())
                .toList();
    }

    /** The first group of each match. */
    public static Set<String> all(Pattern pattern, String text) {
        return pattern.matcher(text)
                .results()
                .map(match -> match.group(1))
                .collect(Collectors.toCollection(TreeSet::new));
    }
}
