package io.dotkv.launcher.precheck;

import io.dotkv.cli.api.FileErrors;
import io.dotkv.cli.api.UsageException;
import io.dotkv.cluster.api.state.EvictionPolicy;
import io.dotkv.launcher.precheck.Findings.Topic;
import io.dotkv.redis.database.DeclaredCaches;
import io.dotkv.redis.resp.BadFrameException;
import io.dotkv.redis.resp.InlineWords;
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
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

/**
 * Reads a redis.conf with the files that it includes, by the rules of Redis: the last value counts, and a comment has a
 * line of its own. Any line can hold a password, so no message quotes a line.
 */
final class ConfigFile {

    private static final int MAX_BYTES = 4 << 20;
    private static final int MAX_FILES = 1_000;
    private static final Pattern DIRECTIVE = Pattern.compile("[a-z][a-z0-9_.-]*");

    private final RedisUsage usage;
    private final Set<Path> open = new HashSet<>();
    private int files;

    ConfigFile(RedisUsage usage) {
        this.usage = usage;
    }

    /** @throws UsageException if the file cannot be read, or Redis would refuse a line that matters here */
    void read(Path file) throws IOException {
        Optional<String> trouble = FileErrors.reading(file);
        UsageException.refuse(trouble.isPresent(), trouble.orElse(""));
        Path identity = file.toAbsolutePath().normalize();
        UsageException.refuse(!open.add(identity) || ++files > MAX_FILES, file + " includes itself, or too many files");
        List<String> lines = textOf(file).lines().toList();
        for (int at = 0; at < lines.size(); at++) {
            String line = lines.get(at).replace("\uFEFF", "").trim();
            if (!line.isEmpty() && !line.startsWith("#")) {
                readLine(line, file, "line " + (at + 1) + " of " + file);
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

    private void readLine(String line, Path file, String place) throws IOException {
        List<String> words = wordsOf(line, place);
        String name = words.getFirst().toLowerCase(Locale.ROOT);
        List<String> values = words.subList(1, words.size());
        UsageException.refuse(
                values.isEmpty() || !DIRECTIVE.matcher(name).matches(),
                place + " is no directive of Redis, which has a name, a space and a value");
        switch (name) {
            case "include" -> include(only(values, place), file, place);
            case "loadmodule" ->
                new CommandRules(usage).module(values.getFirst().replaceAll(".*[/\\\\]", ""));
            case "requirepass", "aclfile", "user" -> {
                if (!values.getFirst().isEmpty()) {
                    usage.parameters.put(NodeAdvice.LOGIN, "yes");
                }
            }
            case "rename-command" -> {
                if (!values.getLast().isEmpty()) {
                    usage.notes.add(Topic.SETTING, place + " renames a command. DotKV knows only the usual name.");
                }
            }
            case "lua-time-limit" -> set("busy-reply-threshold", values, place);
            default -> {
                if (NodeAdvice.PARAMETERS.containsKey(name)) {
                    set(name, values, place);
                }
            }
        }
    }

    private static List<String> wordsOf(String line, String place) {
        byte[] bytes = line.getBytes(StandardCharsets.UTF_8);
        try {
            return InlineWords.of(bytes, bytes.length).stream()
                    .map(word -> new String(word.array(), StandardCharsets.UTF_8))
                    .toList();
        } catch (BadFrameException _) {
            throw new UsageException(place + " has unbalanced quotes");
        }
    }

    private static String only(List<String> values, String place) {
        UsageException.refuse(
                values.size() != 1,
                place + " has several values. Put one with spaces in quotes, and a comment on a line of its own");
        return values.getFirst();
    }

    private void set(String name, List<String> values, String place) {
        String value = only(values, place);
        String lower = value.toLowerCase(Locale.ROOT);
        Optional<String> valid = switch (name) {
            case NodeAdvice.SIZE -> DeclaredCaches.bytesOf(value).map(String::valueOf);
            case NodeAdvice.POLICY -> Optional.of(lower).filter(ConfigFile::isPolicy);
            case NodeAdvice.CLUSTER -> Optional.of(lower).filter(List.of("yes", "no")::contains);
            case NodeAdvice.EVENTS -> Optional.of(value).filter(letters -> letters.matches("[a-zA-Z$]*"));
            case NodeAdvice.SOCKET -> Optional.of(value);
            default -> Optional.of(value).filter(number -> number.matches("-?\\d{1,18}"));
        };
        usage.parameters.put(
                name, valid.orElseThrow(() -> new UsageException(place + " has no valid value of " + name)));
    }

    /** Newer servers have policies that DotKV lacks. */
    private static boolean isPolicy(String name) {
        return EvictionPolicy.named(name).isPresent() || name.matches("(allkeys|volatile)-lrm");
    }

    /** Redis takes a relative path from its working directory, which is not known here. */
    private void include(String name, Path from, String place) throws IOException {
        try {
            Path beside = from.resolveSibling(name);
            Path file = Files.exists(beside) || !Files.exists(Path.of(name)) ? beside : Path.of(name);
            for (Path each : name.matches(".*[*?\\[].*") ? matching(beside) : List.of(file)) {
                read(each);
            }
        } catch (InvalidPathException | PatternSyntaxException _) {
            throw new UsageException(place + " has no valid path");
        }
    }

    /** The files that a path with wildcards names, in the order of their names. */
    private static List<Path> matching(Path pattern) throws IOException {
        Path folder = Objects.requireNonNull(pattern.toAbsolutePath().getParent());
        List<Path> found = new ArrayList<>();
        for (Path each : folder.toString().matches(".*[*?\\[].*") ? matching(folder) : List.of(folder)) {
            if (Files.isDirectory(each)) {
                try (DirectoryStream<Path> names =
                        Files.newDirectoryStream(each, String.valueOf(pattern.getFileName()))) {
                    names.forEach(found::add);
                }
            }
        }
        return found.stream()
                .filter(path -> !String.valueOf(path.getFileName()).startsWith("."))
                .sorted()
                .toList();
    }
}
