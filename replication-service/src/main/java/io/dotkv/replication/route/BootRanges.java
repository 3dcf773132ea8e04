package io.dotkv.replication.route;

import io.dotkv.kernel.Actor;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.encoding.ByteReader;
import io.dotkv.kernel.encoding.ByteWriter;
import io.dotkv.kernel.encoding.Encoding;
import io.dotkv.kernel.encoding.MalformedException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Writes a dot set that lists many whole boots, as one that {@linkplain DotSet#sparing spares} an old dot does.
 * Consecutive boots take the room of one, so boot numbers that a node has skipped cost nothing.
 *
 * <pre>
 * dot set without the listed whole boots, then up to the end for each range: varint node, first boot, last boot
 * </pre>
 */
final class BootRanges {
    /** The runs of an actor of which a set has every dot. */
    private static final long[] WHOLE = {1, DotSet.allBelow(new Actor(1, 2)).highest(new Actor(1, 1))};

    private BootRanges() {}

    static void write(ByteWriter writer, DotSet set) {
        List<Actor> whole = set.actors().stream()
                .filter(actor -> Arrays.equals(set.runsOf(actor), WHOLE))
                .toList();
        Encoding.writeDotSet(writer, set.minus(everyDotOf(whole)));
        int first = 0;
        for (int index = 0; index < whole.size(); index++) {
            Actor actor = whole.get(index);
            if (index + 1 == whole.size() || !follows(whole.get(index + 1), actor)) {
                writer.writeVarint(actor.node());
                writer.writeVarint(whole.get(first).boot());
                writer.writeVarint(actor.boot());
                first = index + 1;
            }
        }
    }

    private static boolean follows(Actor next, Actor actor) {
        return next.node() == actor.node() && next.boot() - 1 == actor.boot();
    }

    /** Reads to the end. The bytes are authenticated, so the set is no larger than one that a node has written. */
    static DotSet read(ByteReader reader) throws MalformedException {
        DotSet rest = Encoding.readDotSet(reader);
        List<Actor> whole = new ArrayList<>();
        while (reader.remaining() > 0) {
            int node = reader.readSize(Integer.MAX_VALUE);
            int first = reader.readSize(Integer.MAX_VALUE);
            int last = reader.readSize(Integer.MAX_VALUE);
            IntStream.rangeClosed(first, last).forEach(boot -> whole.add(new Actor(node, boot)));
        }
        return rest.union(everyDotOf(whole));
    }

    private static DotSet everyDotOf(List<Actor> actors) {
        return DotSet.ofRuns(List.of(), actors, Collections.nCopies(actors.size(), WHOLE));
    }
}
