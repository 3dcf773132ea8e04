package io.dotkv.launcher.node;

import io.dotkv.cli.api.UsageException;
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
import java.util.List;
import java.util.Set;

/**
 * Replaces each argument {@code @FILE} by the words of that file. Blanks and line breaks separate words, quotes keep
 * them together, and {@code #} begins a comment. The start script finds the memory of the node by the same rules.
 */
public final class OptionsFile {
    private static final int MAX_BYTES = 1 << 20;

    private final Set<Path> visited = new HashSet<>();
    private final List<String> arguments = new ArrayList<>();

    private OptionsFile() {}

    /** An {@code @FILE} that names no readable file stays, for the parser of the command line to refuse. */
    public static List<String> expand(List<String> arguments) {
        OptionsFile expanded = new OptionsFile();
        arguments.forEach(expanded::add);
        return expanded.arguments;
    }

    private void add(String argument) {
        if (!argument.startsWith("@") || argument.startsWith("@@") || argument.length() == 1) {
            arguments.add(argument);
            return;
        }
        try {
            Path file = Path.of(argument.substring(1));
            if (!Files.isReadable(file)) {
                arguments.add(argument);
            } else if (visited.add(file.toAbsolutePath())) {
                words(file).forEach(this::add);
            }
        } catch (IOException | InvalidPathException e) {
            throw new UsageException("the file of options " + argument + " cannot be read: " + e.getMessage());
        }
    }

    private static List<String> words(Path file) throws IOException {
        StreamTokenizer tokens = new StreamTokenizer(new StringReader(text(file)));
        tokens.resetSyntax();
        tokens.wordChars(' ', 255);
        tokens.whitespaceChars(0, ' ');
        tokens.whitespaceChars(0xA0, 0xA0); // the no-break space of a line that was copied from a web page
        tokens.quoteChar('"');
        tokens.quoteChar('\'');
        tokens.commentChar('#');
        List<String> words = new ArrayList<>();
        while (tokens.nextToken() != StreamTokenizer.TT_EOF) {
            boolean isQuoted = tokens.ttype != StreamTokenizer.TT_WORD;
            UsageException.refuse(
                    tokens.sval.contains("\uFFFD"), "line " + tokens.lineno() + " of " + file + " is not UTF-8");
            if (isQuoted && !words.isEmpty() && words.getLast().matches("--[^=]+=")) {
                words.add(words.removeLast() + tokens.sval);
            } else if (isQuoted || !tokens.sval.equals("\\")) {
                words.add(tokens.sval);
            }
        }
        return words;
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
