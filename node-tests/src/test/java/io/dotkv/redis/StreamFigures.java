package io.dotkv.redis;

import io.dotkv.commands.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Evens out the figures of streams that depend on the clock, or on the data structures of Valkey. */
final class StreamFigures {

    private static final List<Reply> NAMES = Stream.of("idle", "inactive", "radix-tree-keys", "radix-tree-nodes")
            .map(Reply::text)
            .toList();
    private static final long YEAR_2001_MILLIS = 1_000_000_000_000L;
    private static final long HOUR_MILLIS = 3_600_000;

    private StreamFigures() {}

    static Reply evened(String verb, Reply reply) {
        if (!verb.matches("xinfo|xpending") || !(reply instanceof Reply.Items(Reply.Shape shape, List<Reply> items))) {
            return reply;
        }
        List<Reply> evened = new ArrayList<>();
        for (Reply item : items) {
            boolean varies = verb.equals("xpending")
                    ? evened.size() == 2
                    : !evened.isEmpty() && NAMES.contains(evened.getLast());
            evened.add(
                    switch (item) {
                        case Reply.Int(long number) when varies -> Reply.of(Math.floorDiv(number, HOUR_MILLIS));
                        case Reply.Int(long number) when number / YEAR_2001_MILLIS == 1 -> Reply.text("a time");
                        default -> evened(verb, item);
                    });
        }
        return new Reply.Items(shape, evened);
    }
}
