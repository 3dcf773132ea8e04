package io.dotkv.transfer.aof;

import com.google.common.collect.Lists;
import io.dotkv.cli.input.BadLine;
import io.dotkv.cli.input.TextInput;
import io.dotkv.commands.rdb.BadFileException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The file in which Redis 7 and later list their append-only files. */
final class AofManifest {

    private static final String SUFFIX = ".manifest";
    private static final int MAX_BYTES = 1 << 20;

    /** A name is in quotes if it has unusual characters. */
    private static final Pattern WORD = Pattern.compile("\"((?:\\\\.|[^\"\\\\])*+)\"|\\S+");

    private static final Pattern ESCAPE = Pattern.compile("\\\\(?:x(\\p{XDigit}{2})|(.))");

    private AofManifest() {}

    static boolean isNamed(Path file) {
        return file.toString().toLowerCase(Locale.ROOT).endsWith(SUFFIX);
    }

    /** The manifests in a folder, without the one that Redis writes before it replaces its manifest. */
    static List<Path> in(Path folder) throws IOException {
        if (!Files.isDirectory(folder)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(folder)) {
            return files.filter(file ->
                            isNamed(file) && !String.valueOf(file.getFileName()).matches("(temp-|\\.).*"))
                    .sorted()
                    .toList();
        }
    }

    /** The base and then the increments, without the files of the history. */
    static List<Path> filesOf(Path manifest) throws IOException {
        List<Path> files = new ArrayList<>();
        boolean hasBase = false;
        int number = 0;
        for (String line : linesOf(manifest)) {
            number++;
            if (line.isBlank() || line.strip().startsWith("#")) {
                continue;
            }
            Map<String, String> facts = factsOf(line);
            String name = facts.getOrDefault("file", "");
            String type = facts.getOrDefault("type", "");
            if (!name.matches("[^/\\x00]+") || !type.matches(hasBase ? "[ih]" : "[bih]")) {
                throw new BadFileException(manifest + " is damaged in line " + number);
            }
            hasBase |= type.equals("b");
            Path file = manifest.resolveSibling(name);
            if (!type.equals("h")) {
                if (files.contains(file)) {
                    throw new BadFileException(manifest + " names " + name + " twice");
                }
                files.add(type.equals("b") ? 0 : files.size(), file);
            }
        }
        if (files.isEmpty()) {
            throw new BadFileException(manifest + " names no file");
        }
        return files;
    }

    /** One character stands for one byte. */
    private static List<String> linesOf(Path manifest) throws IOException {
        try (InputStream in = Files.newInputStream(manifest)) {
            byte[] bytes = TextInput.of(in).readNBytes(MAX_BYTES);
            return new String(bytes, StandardCharsets.ISO_8859_1)
                    .replace("\032", "")
                    .lines()
                    .toList();
        } catch (BadLine foreign) {
            throw new BadFileException(manifest + " cannot be read: " + foreign.why());
        }
    }

    /** Labels and values alternate. */
    private static Map<String, String> factsOf(String line) {
        List<String> words = WORD.matcher(line)
                .results()
                .map(word -> word.group(1) == null ? word.group() : unescaped(word.group(1)))
                .map(word -> new String(word.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8))
                .toList();
        Map<String, String> facts = new HashMap<>();
        Lists.partition(words, 2).forEach(pair -> facts.put(pair.getFirst().toLowerCase(Locale.ROOT), pair.getLast()));
        return facts;
    }

    private static String unescaped(String quoted) {
        return ESCAPE.matcher(quoted)
                .replaceAll(escape -> Matcher.quoteReplacement(
                        escape.group(1) == null
                                ? escape.group(2)
                                : Character.toString(Integer.parseInt(escape.group(1), 16))));
    }
}
