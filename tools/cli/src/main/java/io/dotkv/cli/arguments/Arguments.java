package io.dotkv.cli.arguments;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The arguments of this process as they were typed, decoded as UTF-8 independent of the locale.
 *
 * <p>Java decodes arguments by the charset of the locale before the program begins, and puts a replacement character in
 * the place of every byte that does not fit: two keys can become one. So an argument that is not ASCII is read again,
 * as bytes, where the system shows them (Linux: {@code /proc/self/cmdline}). Elsewhere (macOS, where Java always
 * decodes as UTF-8) an argument with a replacement character is refused, since nobody can tell what it was.
 */
public final class Arguments {
    private static final Path OF_PROCESS = Path.of("/proc/self/cmdline");
    private static final int REPLACEMENT = 0xFFFD;

    /** An argument that cannot be taken; the message is a sentence for the person who typed it. */
    public static final class NotText extends Exception {
        private NotText(int index, String shown) {
            super("argument " + (index + 1) + ", " + shown
                    + ", is not UTF-8. Write a key in hexadecimal with --raw-key hex, and give a value by --file or"
                    + " by standard input.");
        }
    }

    private Arguments() {}

    /** The arguments as they were typed, for those that Java decoded. */
    public static List<String> asTyped(List<String> decoded) throws NotText {
        return asTyped(decoded, decoded.stream().allMatch(Arguments::isAscii) ? Optional.empty() : ofProcess());
    }

    /** The same, where the command line of the process is known: each argument followed by a zero byte. */
    public static List<String> asTyped(List<String> decoded, Optional<byte[]> commandLine) throws NotText {
        // In Latin-1 every byte is one character.
        String latin = commandLine.map(bytes -> new String(bytes, ISO_8859_1)).orElse("");
        List<String> raw = List.of(latin.split("\0", -1));
        int end = raw.size() - 1;
        List<String> last = raw.subList(Math.max(0, end - decoded.size()), end);
        boolean fits = fits(decoded, last);
        List<String> typed = new ArrayList<>();
        for (int index = 0; index < decoded.size(); index++) {
            typed.add(fits ? text(index, last.get(index)) : unlessReplaced(index, decoded.get(index)));
        }
        return typed;
    }

    /** Arguments can come from elsewhere (a file that was given to Java): then the command line has others. */
    private static boolean fits(List<String> decoded, List<String> raw) {
        return raw.size() == decoded.size()
                && IntStream.range(0, raw.size())
                        .allMatch(index -> isAscii(decoded.get(index))
                                ? raw.get(index).equals(decoded.get(index))
                                : !isAscii(raw.get(index)));
    }

    private static String text(int index, String raw) throws NotText {
        try {
            return UTF_8.newDecoder()
                    .decode(ByteBuffer.wrap(raw.getBytes(ISO_8859_1)))
                    .toString();
        } catch (CharacterCodingException malformed) {
            throw new NotText(index, shown(raw));
        }
    }

    private static String unlessReplaced(int index, String java) throws NotText {
        if (java.indexOf(REPLACEMENT) >= 0) {
            throw new NotText(index, java);
        }
        return java;
    }

    private static String shown(String raw) {
        return raw.chars()
                .mapToObj(each -> each >= ' ' && each < 0x7F
                        ? Character.toString(each)
                        : "\\x" + HexFormat.of().toHexDigits((byte) each))
                .collect(Collectors.joining());
    }

    private static boolean isAscii(String text) {
        return text.chars().allMatch(point -> point < 0x80);
    }

    private static Optional<byte[]> ofProcess() {
        try {
            return Optional.of(Files.readAllBytes(OF_PROCESS));
        } catch (IOException notShown) {
            return Optional.empty();
        }
    }
}
