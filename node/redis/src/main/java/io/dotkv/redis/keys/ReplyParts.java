package io.dotkv.redis.keys;

import io.dotkv.commands.Reply;
import io.dotkv.kernel.Bytes;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Reads the replies of verbs, whose forms are known. */
final class ReplyParts {

    private ReplyParts() {}

    static long number(Reply reply) {
        return ((Reply.Int) reply).value();
    }

    static Bytes bytes(Reply reply) {
        return ((Reply.Bulk) reply).bytes();
    }

    static List<Reply> items(Reply reply) {
        return ((Reply.Items) reply).items();
    }

    static CompletionStage<Reply> done(long number) {
        return CompletableFuture.completedFuture(Reply.of(number));
    }
}
