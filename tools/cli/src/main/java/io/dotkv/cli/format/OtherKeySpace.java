package io.dotkv.cli.format;

import com.google.common.collect.Comparators;
import io.dotkv.cli.api.DisplayText;
import io.dotkv.client.DotKv;
import io.dotkv.client.call.DotKvException;
import io.dotkv.client.call.Endpoint;
import io.dotkv.client.data.Bytes;
import io.dotkv.client.data.Codec;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;

/**
 * Tells a person whose key has no value that the other key space has that name. Each hint is a sentence that follows
 * another, or empty. A hint asks one node for a second at most, and never fails its command.
 */
public final class OtherKeySpace {
    private static final Duration SEARCH = Duration.ofSeconds(1);

    private OtherKeySpace() {}

    /** For an ordinary key without a value. */
    public static String strictHint(DotKv db, Bytes key) {
        boolean exists = key.text()
                .filter(text ->
                        ask(db, node -> node.strict(Codec.binary()).get(text).isPresent()))
                .isPresent();
        return exists ? " There is a strict key " + DisplayText.line(key) + ": use \"dotkv strict get\"." : "";
    }

    /** For the first of several ordinary keys that has one. It begins no call after a second. */
    public static String strictHint(DotKv db, List<Bytes> keys) {
        long startNanos = System.nanoTime();
        return keys.stream()
                .takeWhile(_ -> System.nanoTime() - startNanos < SEARCH.toNanos())
                .map(key -> strictHint(db, key))
                .filter(hint -> !hint.isEmpty())
                .findFirst()
                .orElse("");
    }

    /** For a strict key without a value. */
    public static String ordinaryHint(DotKv db, Bytes key) {
        boolean exists = ask(
                db,
                node -> !node.types(Codec.binary(), Codec.binary())
                        .read(key)
                        .content()
                        .isEmpty());
        return exists ? " There is an ordinary key " + DisplayText.line(key) + ": use \"dotkv get\"." : "";
    }

    private static boolean ask(DotKv db, Predicate<DotKv> exists) {
        for (Endpoint endpoint : db.endpoints()) {
            try {
                return exists.test(db.at(endpoint).withTimeout(Comparators.min(db.timeout(), SEARCH)));
            } catch (DotKvException failure) {
                if (!failure.isConnectionRefused()) {
                    break;
                }
            }
        }
        return false;
    }
}
