package io.dotkv.cli.shell;

import io.dotkv.cli.shell.Words.Word;
import java.util.List;
import java.util.stream.Stream;
import org.jline.reader.CompletingParsedLine;
import org.jline.reader.EOFError;
import org.jline.reader.ParsedLine;
import org.jline.reader.Parser;

/** Shows JLine the {@link Words} in front of the cursor, and when a line goes on. */
final class LineParser implements Parser {
    @Override
    public ParsedLine parse(String line, int cursor, ParseContext context) {
        if (context == ParseContext.ACCEPT_LINE && new Words(line).isOpen()) {
            throw new EOFError(-1, -1, "the line goes on", "");
        }
        int end = Math.min(cursor, line.length());
        // JLine counts code points.
        int offset = line.offsetByCodePoints(0, Math.min(end, line.codePointCount(0, line.length())));
        List<Word> before = new Words(line.substring(0, offset)).last();
        boolean isInWord = !before.isEmpty() && before.getLast().end() == offset;
        List<String> words = Stream.concat(before.stream().map(Word::text), isInWord ? Stream.empty() : Stream.of(""))
                .toList();
        return new UpToCursor(
                line,
                cursor,
                words,
                isInWord ? line.codePointCount(before.getLast().start(), offset) : 0);
    }

    /** @param words the last is the one to complete */
    private record UpToCursor(String line, int cursor, List<String> words, int rawWordLength)
            implements CompletingParsedLine {
        @Override
        public String word() {
            return words.getLast();
        }

        @Override
        public int wordCursor() {
            return word().length();
        }

        @Override
        public int wordIndex() {
            return words.size() - 1;
        }

        @Override
        public int rawWordCursor() {
            return rawWordLength;
        }

        @Override
        public CharSequence escape(CharSequence candidate, boolean isComplete) {
            return Words.quoted(candidate.toString());
        }
    }
}
