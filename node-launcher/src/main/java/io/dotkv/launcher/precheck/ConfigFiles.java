package io.dotkv.launcher.precheck;

import io.dotkv.cli.api.FileErrors;
import io.dotkv.cli.api.UsageException;
import io.dotkv.launcher.precheck.Findings.Topic;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.PatternSyntaxException;

/** Reads configurations of Redis with the files that they include, and hands each directive to {@link ConfigRules}. */
final class ConfigFiles {

    private static final int MAX_BYTES = 4 << 20;
    private static final int MAX_FILES = 1_000;
    private static final String WITH_WILDCARD = "(?s).*[*?\\[].*";

    private final RedisUsage usage;
    private final List<Path> given;
    private final ConfigRules rules;
    private final Set<Path> open = new HashSet<>();
    private int files;
    private int directives;

    ConfigFiles(RedisUsage usage, List<Path> given) {
        this.usage = usage;
        this.given = given;
        this.rules = new ConfigRules(usage);
    }

    /** @throws UsageException if a file cannot be read, or Redis would refuse a line that matters here */
    void read() throws IOException {
        for (Path file : given) {
            int before = directives;
            read(file);
            if (directives == before) {
                usage.notes.add(Topic.UNREADABLE, file + " has no directives, so the defaults of Redis are assumed.");
            }
        }
        rules.finish();
    }

    private void read(Path file) throws IOException {
        Optional<String> trouble = FileErrors.reading(file);
        UsageException.refuse(trouble.isPresent(), trouble.orElse(""));
        Path identity = file.toAbsolutePath().normalize();
        UsageException.refuse(!open.add(identity) || ++files > MAX_FILES, file + " includes itself, or too many files");
        List<String> lines = textOf(file).lines().toList();
        for (int at = 0; at < lines.size(); at++) {
            String text = lines.get(at).replace("\uFEFF", "").trim();
            if (!text.isEmpty() && !text.startsWith("#")) {
                take(ConfigLine.of(text, file, at + 1));
            }
        }
        open.remove(identity);
    }

    /** Editors of Windows write UTF-16 with a byte order mark. */
    private static String textOf(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(MAX_BYTES + 1);
            UsageException.refuse(bytes.length > MAX_BYTES, file + " is too large for a redis.conf");
            boolean isWide = bytes.length > 1 && (bytes[0] & 0xfe) == 0xfe && (bytes[0] ^ bytes[1]) == 1;
            return new String(bytes, isWide ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8);
        }
    }

    private void take(ConfigLine line) throws IOException {
        directives++;
        if (!line.name().equals("include")) {
            rules.take(line);
            return;
        }
        try {
            if (line.onlyValue().matches(WITH_WILDCARD)) {
                includeMatching(line);
            } else {
                includeOne(line);
            }
        } catch (InvalidPathException | PatternSyntaxException _) {
            throw new UsageException(line.place() + " has no valid path");
        }
    }

    /**
     * Redis takes a relative path from its working directory, which is not known here. A copy of a configuration names
     * the paths of another machine, so a given file stands in for a missing one of its name.
     */
    private void includeOne(ConfigLine line) throws IOException {
        Path named = Path.of(line.onlyValue());
        Path beside = line.file().resolveSibling(named);
        if (Files.exists(beside) || Files.exists(named)) {
            read(Files.exists(beside) ? beside : named);
        } else if (given.stream()
                .noneMatch(
                        each -> !each.equals(line.file()) && Objects.equals(each.getFileName(), named.getFileName()))) {
            throw new UsageException(line.place() + " includes " + beside
                    + ", which does not exist. Name a copy of that file with a further --config");
        }
    }

    /** Redis starts without these files, but their folder may only be missing in a copy of the configuration. */
    private void includeMatching(ConfigLine line) throws IOException {
        Path pattern = line.file().resolveSibling(line.onlyValue());
        if (foldersOf(pattern).isEmpty()) {
            usage.notes.add(
                    Topic.UNREADABLE,
                    line.place() + " includes " + pattern
                            + ", whose folder does not exist here. Name copies of its files with further --config.");
        }
        for (Path each : matching(pattern)) {
            read(each);
        }
    }

    private static List<Path> foldersOf(Path pattern) throws IOException {
        Path folder = Objects.requireNonNull(pattern.toAbsolutePath().getParent());
        boolean isPattern = !Files.exists(folder) && folder.toString().matches(WITH_WILDCARD);
        return (isPattern ? matching(folder) : List.of(folder))
                .stream().filter(Files::isDirectory).toList();
    }

    /** The files that a path with wildcards names, in the order of their names. */
    private static List<Path> matching(Path pattern) throws IOException {
        List<Path> found = new ArrayList<>();
        for (Path folder : foldersOf(pattern)) {
            try (DirectoryStream<Path> names =
                    Files.newDirectoryStream(folder, String.valueOf(pattern.getFileName()))) {
                names.forEach(found::add);
            }
        }
        return found.stream()
                .filter(path -> !String.valueOf(path.getFileName()).startsWith("."))
                .sorted()
                .toList();
    }
}
