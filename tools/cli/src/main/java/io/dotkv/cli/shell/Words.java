package io.dotkv.cli.shell;

import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Text as commands and their words, with the quoting of bash: {@code '…'}, {@code "…"}, {@code $'…'}, backslashes and
 * comments. A line break ends a command. Nothing is expanded. The operators of bash are errors, because as words they
 * would be taken for keys.
 */
final class Words {
    private static final String OPERATORS = "|&;<>";
    private static final String ESCAPES = "abefnrtv\\'\"";
    private static final String ESCAPED = "\007\b\033\f\n\r\t\013\\'\"";
    private static final Pattern NUMERIC_ESCAPE =
            Pattern.compile("x([0-7]\\p{XDigit})|u(\\p{XDigit}{4})|U(000\\p{XDigit}{5}|0010\\p{XDigit}{4})");
    private static final Pattern BARE = Pattern.compile("[\\p{L}\\p{N}\\p{M}_.,:/@%+={}-]*");

    /** A word, and the part of the text that it is written in. */
    record Word(String text, int start, int end) {}

    private final String text;
    private final List<List<Word>> commands = new ArrayList<>();
    private final StringBuilder word = new StringBuilder();
    private int at;
    private boolean isOpen;
    private Optional<String> error = Optional.empty();

    Words(String text) {
        this.text = text;
        commands.add(new ArrayList<>());
        while (at < text.length()) {
            char next = text.charAt(at);
            if (next == '\n') {
                commands.add(new ArrayList<>());
                at++;
            } else if (isBlank(next)) {
                at++;
            } else if (text.startsWith("\\\n", at)) {
                at += 2;
            } else if (next == '#') {
                at = text.indexOf('\n', at) < 0 ? text.length() : text.indexOf('\n', at);
            } else {
                commands.getLast().add(word());
            }
        }
    }

    /** The commands that have words. */
    List<List<String>> commands() {
        return commands.stream()
                .filter(words -> !words.isEmpty())
                .map(words -> words.stream().map(Word::text).toList())
                .toList();
    }

    /** The words of the command in which the text ends. */
    List<Word> last() {
        return commands.getLast();
    }

    /** Whether the text ends within quotes or with a backslash, and so goes on in the next line. */
    boolean isOpen() {
        return isOpen;
    }

    /** Why it must not be run, as a sentence. */
    Optional<String> error() {
        return isOpen ? Optional.of("the input ends within quotes or after a backslash") : error;
    }

    /** A word as it is typed, without characters that a terminal would obey or hide. */
    static String quoted(String word) {
        if (BARE.matcher(word).matches()) {
            return word;
        } else if (word.codePoints().noneMatch(point -> isHidden(point) || point == '\'')) {
            return "'" + word + "'";
        }
        StringBuilder quoted = new StringBuilder("$'");
        word.codePoints().forEach(point -> {
            int known = ESCAPED.indexOf(point);
            if (known >= 0) {
                quoted.append('\\').append(ESCAPES.charAt(known));
            } else if (isHidden(point)) {
                quoted.append(
                        String.format(Locale.ROOT, Character.isBmpCodePoint(point) ? "\\u%04x" : "\\U%08x", point));
            } else {
                quoted.appendCodePoint(point);
            }
        });
        return quoted.append('\'').toString();
    }

    private static boolean isHidden(int point) {
        int type = Character.getType(point);
        return type == Character.CONTROL
                || type == Character.FORMAT
                || type == Character.LINE_SEPARATOR
                || type == Character.PARAGRAPH_SEPARATOR;
    }

    private static boolean isBlank(char next) {
        return next == ' ' || next == '\t' || next == '\r' || next == '\n';
    }

    private Word word() {
        int start = at;
        word.setLength(0);
        while (at < text.length() && !isBlank(text.charAt(at))) {
            char next = text.charAt(at++);
            if (next == '\'' || next == '"') {
                readQuoted(next, false);
            } else if (next == '$' && text.startsWith("'", at)) {
                at++;
                readQuoted('\'', true);
            } else if (next == '\\') {
                readEscaped();
            } else {
                if (OPERATORS.indexOf(next) >= 0) {
                    fail("this shell has no pipes, redirections or lists. If " + next + " is text, put it in quotes");
                }
                word.append(next);
            }
        }
        return new Word(word.toString(), start, at);
    }

    private void readQuoted(char quote, boolean hasEscapesOfC) {
        while (at < text.length() && text.charAt(at) != quote) {
            char next = text.charAt(at++);
            boolean isEscape = next == '\\' && at < text.length();
            if (isEscape && hasEscapesOfC) {
                readEscapeOfC();
            } else if (isEscape && quote == '"' && "\"\\$`\n".indexOf(text.charAt(at)) >= 0) {
                readEscaped();
            } else {
                word.append(next);
            }
        }
        isOpen = at == text.length();
        at += isOpen ? 0 : 1;
    }

    private void readEscaped() {
        isOpen = at == text.length();
        if (!isOpen && text.charAt(at++) != '\n') {
            word.append(text.charAt(at - 1));
        }
    }

    private void readEscapeOfC() {
        int known = ESCAPES.indexOf(text.charAt(at));
        Matcher number = NUMERIC_ESCAPE.matcher(text).region(at, text.length());
        int point = number.lookingAt() ? HexFormat.fromHexDigits(number.group().substring(1)) : -1;
        if (known >= 0) {
            word.append(ESCAPED.charAt(known));
            at++;
        } else if (point >= 0 && Character.getType(point) != Character.SURROGATE) {
            word.appendCodePoint(point);
            at = number.end();
        } else {
            fail("within $'…', a backslash stands before one of " + ESCAPES
                    + ", x00 to x7f, or uXXXX. For a key that is" + " not text, use --raw-key hex");
        }
    }

    private void fail(String why) {
        error = error.or(() -> Optional.of(why));
    }
}
