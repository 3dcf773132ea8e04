package io.dotkv.launcher.precheck;

import io.dotkv.kernel.RedisSlots;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.transfer.redis.KeySize;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** What the names and types of the keys of one database say about its partitioning. One thread at a time. */
final class KeyPatterns {
    /** The default names of Bull and BullMQ, Bee-Queue, RQ, Resque, Dramatiq, Celery, Sidekiq and Laravel. */
    private static final Pattern QUEUE =
            Pattern.compile("(?:bull|bq|rq|resque|dramatiq|queue):|_kombu\\.|(?:[\\w-]{1,64}[_:-])?queues(?::|$)");

    private static final Pattern TAG = Pattern.compile("[^{]*+\\{[^}]++\\}");

    /** Fewer keys in one slot burden no node. */
    private static final int CROWD = 1_000;

    private final int[] stringsBySlot = new int[RedisSlots.COUNT];
    private long keys;
    private boolean hasUntaggedQueue;
    private boolean hasUntaggedCollection;
    private boolean hasTaggedCollection;

    void add(KeySize key) {
        byte[] name = key.key().toByteArray();
        String text = new String(name, StandardCharsets.ISO_8859_1);
        boolean hasTag = TAG.matcher(text).lookingAt();
        keys++;
        if (key.type().equals(Kind.STRING.typeName())) {
            stringsBySlot[RedisSlots.of(name)]++;
        } else if (hasTag) {
            hasTaggedCollection = true;
        } else {
            hasUntaggedCollection = true;
            hasUntaggedQueue |= QUEUE.matcher(text).lookingAt();
        }
    }

    boolean hasUntaggedQueue() {
        return hasUntaggedQueue;
    }

    boolean hasUntaggedCollection() {
        return hasUntaggedCollection;
    }

    /** Whether most keys are strings of one slot, as when names are JSON. Tags on collections look intended. */
    boolean sharesATagByAccident() {
        return !hasTaggedCollection
                && IntStream.of(stringsBySlot).anyMatch(count -> count >= CROWD && count > keys / 2);
    }
}
