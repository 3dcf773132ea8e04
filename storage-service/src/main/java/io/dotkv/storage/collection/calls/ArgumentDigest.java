package io.dotkv.storage.collection.calls;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import io.dotkv.commands.Command;
import io.dotkv.kernel.Bytes;
import java.util.List;

/**
 * A hash of the arguments of a command, by which a replica notices that an id is used for another write. It leaves out
 * what can differ between the attempts of one write: an instant of expiry that was computed from a time to live, and
 * the order of members and fields, which clients take from sets and maps.
 */
final class ArgumentDigest {
    /** Stands for a digest that was not computed. No arguments have it. */
    static final long NONE = 0;

    private ArgumentDigest() {}

    static long of(Command command) {
        List<Bytes> words = command.arguments();
        List<Bytes> behindFirst = words.subList(Math.min(1, words.size()), words.size());
        long digest = switch (command.verb().name()) {
            case "sadd", "srem", "hdel", "zrem", "xdel", "hpersist" -> inAnyOrder(words, 1);
            case "hset", "zadd" -> inAnyOrder(words, 2);
            case "pexpireat", "hpexpireat" -> inAnyOrder(behindFirst, 1);
            case "xadd" -> inOrder(words.subList(0, words.size() - behindFirst.size())) + inAnyOrder(behindFirst, 2);
            default -> inOrder(words);
        };
        return digest | 1;
    }

    private static long inAnyOrder(List<Bytes> words, int wordsOfElement) {
        long sum = 0;
        for (int from = 0; from < words.size(); from += wordsOfElement) {
            sum += inOrder(words.subList(from, Math.min(from + wordsOfElement, words.size())));
        }
        return sum;
    }

    private static long inOrder(List<Bytes> words) {
        Hasher hasher = Hashing.murmur3_128().newHasher();
        for (Bytes word : words) {
            hasher.putInt(word.length()).putBytes(word.array());
        }
        return hasher.hash().asLong();
    }
}
