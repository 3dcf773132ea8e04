package io.dotkv.redis.database;

import io.dotkv.commands.PackedItems;
import io.dotkv.commands.Reply;
import java.util.concurrent.CompletionStage;

/** Where the first items of a long reply wait for their client, outside of the memory. On the caller's scheduler. */
@FunctionalInterface
public interface ItemSpool {

    /**
     * Takes items out of a growing list. A reply with that list is then sent as if they were still in it. The stage
     * gives false, and the items stay, if there is no room for them.
     */
    CompletionStage<Boolean> moveFrom(PackedItems items, Reply.Shape shape);
}
