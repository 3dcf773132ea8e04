package io.dotkv.cli.arguments;

import io.dotkv.cli.api.UsageException;
import io.dotkv.cli.arguments.OptionsLine.Word;
import java.io.IOException;
import java.io.InputStream;
import java.io.StreamTokenizer;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Replaces each argument {@code @FILE} by the words of that file. Blanks and line breaks separate words, quotes keep
 * them together, and {@code #} begins a comment. A line may also be a {@linkplain OptionsLine setting}. The start
 * script finds the memory of the node by the same rules.
 */
public final class OptionsFile {
    private static final int MAX_BYTES = 1 << 20;
    private static final Pattern COMMENT_OR_QUOTE = Pattern.compile(
            "#[^\\r\\n]*|(?<open>[\"'])(?:(?!\\k<open>)[^\\\\\\r\\n]|\\\\.)*+(?<close>\\k<open>)?", Pattern.DOTALL);

    private final Set<Path> visited = new HashSet<>();
    private final List<String> arguments = new ArrayList<>();

    private final CommandSpec node;

    private OptionsFile(CommandSpec node) {
        this.node = node;
    }

    /** An {@code @FILE} that names no readable file stays, for the parser of the command line to refuse. */
    public static List<String> expand(List<String> arguments, CommandSpec node) {
        OptionsFile expanded = new OptionsFile(node);
        arguments.forEach(expanded::add);
        return expanded.arguments;
    }

    private void add(String argument) {
        if (!OptionsLine.isFile(argument)) {
            arguments.add(argument);
            return;
        }
        try {
            Path file = Path.of(argument.substring(1));
            if (!Files.isReadable(file)) {
                arguments.add(argument);
            } else if (visited.add(file.toAbsolutePath())) {
                int before = arguments.size();
                lines(file).forEach(this::add);
                arguments.subList(before, arguments.size()).forEach(word -> refuseHidden(word, file));
            }
        } catch (IOException | InvalidPathException e) {
            throw new UsageException("the file of options " + argument + " cannot be read: " + e.getMessage());
        }
    }

    private void refuseHidden(String word, Path file) {
        OptionSpec option = node.optionsMap().get(word.split("=", 2)[0]);
        if (option != null && option.hidden()) {
            throw new UsageException(
                    option.longestName() + " cannot stand in a file of options; remove it from " + file);
        }
    }

    private void add(OptionsLine line) {
        if (!line.isCommandLine(last())) {
            arguments.add(line.asSetting());
            return;
        }
        for (Word word : line.words()) {
            add(
                    word.isQuoted() && OptionsLine.isUnfinished(last())
                            ? arguments.removeLast() + word.text()
                            : word.text());
        }
    }

    private String last() {
        return arguments.isEmpty() ? "" : arguments.getLast();
    }

    private List<OptionsLine> lines(Path file) throws IOException {
        String text = text(file);
        refuseOpenQuotes(text, file);
        StreamTokenizer tokens = tokens(text);
        Map<Integer, List<Word>> lines = new LinkedHashMap<>();
        List<Word> words = new ArrayList<>();
        for (int lineBefore = 0; tokens.nextToken() != StreamTokenizer.TT_EOF; lineBefore = tokens.lineno()) {
            Word word = new Word(tokens.sval, tokens.ttype != StreamTokenizer.TT_WORD);
            UsageException.refuse(word.text().contains("\uFFFD"), place(tokens.lineno(), file) + " is not UTF-8");
            UsageException.refuse(
                    !word.isQuoted() && word.text().matches("(.*[=:])?[“”‘’„].*"),
                    place(tokens.lineno(), file) + ": a typographic quote is no quote; write \" or '");
            if (word.equals(new Word("\\", false))) {
                continue;
            }
            if (!words.isEmpty() && continuesList(words.getLast(), word, tokens.lineno() == lineBefore)) {
                words.add(new Word(words.removeLast().text() + word.text(), false));
            } else {
                words = lines.computeIfAbsent(tokens.lineno(), _ -> new ArrayList<>());
                words.add(word);
            }
        }
        return lines.entrySet().stream()
                .map(line -> new OptionsLine(place(line.getKey(), file), line.getValue(), node))
                .toList();
    }

    /** The tokenizer would end them with their line, and take a comment or further options into the value. */
    private static void refuseOpenQuotes(String text, Path file) {
        Matcher found = COMMENT_OR_QUOTE.matcher(text);
        while (found.find()) {
            if (found.group("open") != null && found.group("close") == null) {
                int line = (int) text.substring(0, found.start() + 1).lines().count();
                throw new UsageException(place(line, file) + ": the quote " + found.group("open") + " is not closed");
            }
        }
    }

    /** As in {@code a:1, b:1}. */
    private boolean continuesList(Word last, Word next, boolean isSameLine) {
        return !last.isQuoted()
                && last.text().endsWith(",")
                && !next.text().matches("[-@].*")
                && (isSameLine || !OptionsLine.namesOption(next.text(), node));
    }

    private static String place(int line, Path file) {
        return "line " + line + " of " + file;
    }

    private static StreamTokenizer tokens(String text) {
        StreamTokenizer tokens = new StreamTokenizer(new StringReader(text));
        tokens.resetSyntax();
        tokens.wordChars(' ', 255);
        tokens.whitespaceChars(0, ' ');
        tokens.whitespaceChars(0xA0, 0xA0); // the no-break space of a line that was copied from a web page
        tokens.quoteChar('"');
        tokens.quoteChar('\'');
        tokens.commentChar('#');
        return tokens;
    }

    private static String text(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(MAX_BYTES + 1);
            UsageException.refuse(bytes.length > MAX_BYTES, "the file of options " + file + " has more than 1 MiB");
            String text = new String(bytes, StandardCharsets.UTF_8);
            UsageException.refuse(
                    text.contains("\0"),
                    "the file of options " + file + " is not UTF-8. If it is UTF-16: iconv -f UTF-16 -t UTF-8 FILE");
            return text.replace("\uFEFF", "");
        }
    }
}
