package io.dotkv.redis;

import io.dotkv.kernel.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;

/** A command as a client has sent it: at least one word. */
public record Request(List<Bytes> words) {

    /**
     * A request reserves this multiple of its size. A script copies its arguments, and a storage keeps each write in
     * several forms until it is committed.
     */
    public static final int COPIES = 2;

    /** The first word in lower case. */
    public String name() {
        return new String(words.getFirst().array(), StandardCharsets.ISO_8859_1).toLowerCase(Locale.ROOT);
    }

    /** The words after the one with this index. The name is word 0. */
    public List<Bytes> after(int word) {
        return words.subList(word + 1, words.size());
    }

    /** About how much memory it holds. */
    public long sizeBytes() {
        long bytes = 64;
        for (Bytes word : words) {
            bytes += 40L + word.length();
        }
        return bytes;
    }
}
