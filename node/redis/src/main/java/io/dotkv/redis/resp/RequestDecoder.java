package io.dotkv.redis.resp;

import io.dotkv.kernel.Bytes;
import io.dotkv.redis.Request;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Makes requests of the bytes of one connection, in whatever pieces they arrive. A request is an array of bulk strings,
 * or an inline command. Arrays do not nest.
 *
 * <p>Each byte is looked at once, and no input is kept. Memory grows with the bytes that have arrived, not with the
 * lengths that a client announces. A length beyond a limit is refused at once.
 *
 * <p>Threading: one thread at a time.
 */
public final class RequestDecoder {

    /** The most that one request may weigh: the largest value that a node can be set to take, and some words. */
    public static final int MAX_REQUEST_BYTES = 17 << 20;

    /** What a word takes in memory beside its bytes. */
    private static final int WORD_BYTES = 48;

    /**
     * The longest word that Redis takes by default. Up to that, a refusal tells of a limit, and of no broken client.
     */
    private static final int REDIS_BYTES = 512 << 20;

    private static final String TOO_LARGE =
            ": a request has at most 17 MiB, with 48 bytes for each word; send smaller values, or fewer at once";

    private static final int MAX_LINE_BYTES = 64 << 10;
    private static final int STRANGER_WORDS = 10;
    private static final int STRANGER_WORD_BYTES = 16 << 10;
    private static final int SHORT_LINE_BYTES = 32;
    private static final int MAX_DIGITS = 18;
    private static final long NO_NUMBER = Long.MAX_VALUE;

    private byte[] line = new byte[SHORT_LINE_BYTES];
    private int lineLength;
    private List<Bytes> words = List.of();
    private int wordsLeft;
    private long wordsBytes;
    private byte[] word = Bytes.EMPTY.array();

    /** Negative between words. */
    private int wordLength = -1;

    /** Of the word and the CRLF after it. */
    private int wordRead;

    /** The memory of the request that has arrived in part. */
    public long heldBytes() {
        return wordsBytes + word.length + line.length - SHORT_LINE_BYTES;
    }

    /** The same when its present word has arrived. */
    public long announcedBytes() {
        return heldBytes() + Math.max(0, wordLength - word.length);
    }

    /**
     * Reads up to the end of the next request; null if the input ends before.
     *
     * @param isStranger whether the client has yet to authenticate, and may send only small requests
     * @throws BadFrameException after which the decoder is of no use
     */
    public @Nullable Request next(ByteBuffer in, boolean isStranger) {
        while (in.hasRemaining()) {
            boolean isWhole = wordLength >= 0 ? readWord(in) && --wordsLeft == 0 : readLine(in) && takeLine(isStranger);
            if (isWhole) {
                Request request = new Request(words);
                words = List.of();
                wordsBytes = 0;
                return request;
            }
        }
        return null;
    }

    private boolean readLine(ByteBuffer in) {
        while (in.hasRemaining()) {
            byte next = in.get();
            if (lineLength == 0 && wordsLeft > 0 && next != '$') {
                throw new BadFrameException("expected '$', got '" + (next < ' ' ? ' ' : (char) next) + "'");
            }
            if (next == '\n') {
                return true;
            }
            if (lineLength == line.length) {
                growLine();
            }
            line[lineLength++] = next;
        }
        return false;
    }

    private void growLine() {
        if (lineLength >= MAX_LINE_BYTES) {
            throw new BadFrameException("too big "
                    + (wordsLeft > 0 ? "bulk count string" : line[0] == '*' ? "mbulk count string" : "inline request"));
        }
        line = Arrays.copyOf(line, 2 * lineLength);
    }

    /** Whether the line is a whole request. */
    private boolean takeLine(boolean isStranger) {
        if (wordsLeft > 0) {
            beginWord(number(), isStranger);
        } else if (lineLength > 0 && line[0] == '*') {
            beginArray(number(), isStranger);
        } else {
            words = InlineWords.of(line, lineLength);
        }
        lineLength = 0;
        if (line.length > SHORT_LINE_BYTES) {
            line = new byte[SHORT_LINE_BYTES];
        }
        return wordsLeft == 0 && !words.isEmpty();
    }

    /** What stands between the first byte of the line and its CR. */
    private long number() {
        int end = lineLength - 1;
        int first = end > 1 && line[1] == '-' ? 2 : 1;
        if (line[end] != '\r' || end <= first || end - first > MAX_DIGITS || (line[first] == '0' && end > 2)) {
            return NO_NUMBER;
        }
        long value = 0;
        for (int at = first; at < end; at++) {
            if (line[at] < '0' || line[at] > '9') {
                return NO_NUMBER;
            }
            value = value * 10 + line[at] - '0';
        }
        return first == 2 ? -value : value;
    }

    private void beginArray(long count, boolean isStranger) {
        if (count > MAX_REQUEST_BYTES / WORD_BYTES) {
            throw new BadFrameException("invalid multibulk length" + (count <= Integer.MAX_VALUE ? TOO_LARGE : ""));
        }
        if (isStranger && count > STRANGER_WORDS) {
            throw new BadFrameException("unauthenticated multibulk length");
        }
        wordsLeft = (int) Math.max(0, count);
        words = new ArrayList<>(Math.min(wordsLeft, 16));
    }

    private void beginWord(long length, boolean isStranger) {
        if (length < 0 || length > MAX_REQUEST_BYTES - wordsBytes - WORD_BYTES) {
            throw new BadFrameException("invalid bulk length" + (length > 0 && length <= REDIS_BYTES ? TOO_LARGE : ""));
        }
        if (isStranger && length > STRANGER_WORD_BYTES) {
            throw new BadFrameException("unauthenticated bulk length");
        }
        wordLength = (int) length;
        wordRead = 0;
    }

    private boolean readWord(ByteBuffer in) {
        int more = Math.min(wordLength - wordRead, in.remaining());
        if (more > 0) {
            if (wordRead + more > word.length) {
                word = Arrays.copyOf(word, Math.min(wordLength, 2 * (wordRead + more)));
            }
            in.get(word, wordRead, more);
            wordRead += more;
        }
        for (; wordRead < wordLength + 2; wordRead++) {
            if (!in.hasRemaining()) {
                return false;
            }
            if (in.get() != (wordRead == wordLength ? '\r' : '\n')) {
                throw new BadFrameException("invalid CRLF in request");
            }
        }
        words.add(Bytes.wrap(word));
        wordsBytes += WORD_BYTES + wordLength;
        word = Bytes.EMPTY.array();
        wordLength = -1;
        return true;
    }
}
