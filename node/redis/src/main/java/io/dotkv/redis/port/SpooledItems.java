package io.dotkv.redis.port;

import io.dotkv.commands.PackedItems;
import io.dotkv.commands.Reply;
import io.dotkv.redis.resp.ReplyEncoder;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/**
 * The encoded first items of a long reply, in a file of their own. They cannot go out yet, because the number of all
 * items comes first, and because the command can still fail.
 *
 * <p>Threading: the loop of the connection, with one move at a time.
 */
final class SpooledItems {
    private final SpoolSpace space;
    private final SpoolFile file;
    private long count;
    private long bytes;

    SpooledItems(SpoolSpace space) {
        this.space = space;
        this.file = new SpoolFile(space);
    }

    /** See {@link io.dotkv.redis.database.ItemSpool#moveFrom}. */
    CompletionStage<Boolean> moveFrom(PackedItems items, Reply.Shape shape, boolean isResp3, Executor loop) {
        return CompletableFuture.supplyAsync(() -> append(items, shape, isResp3), space.thread())
                .handleAsync(
                        (written, thrown) -> {
                            if (thrown != null || written == 0) {
                                return false;
                            }
                            bytes += written;
                            count += items.size();
                            items.clear();
                            return true;
                        },
                        loop);
    }

    private long append(List<Reply> items, Reply.Shape shape, boolean isResp3) {
        List<ByteBuf> chunks = new ArrayList<>();
        new ReplyEncoder(wanted -> {
                    if (chunks.isEmpty() || chunks.getLast().writableBytes() < wanted) {
                        chunks.add(Unpooled.buffer(ReplyQueue.CHUNK_BYTES));
                    }
                    return chunks.getLast();
                })
                .writeItems(shape, items, isResp3);
        return file.append(chunks.stream().map(ByteBuf::nioBuffer).toList())
                ? chunks.stream().mapToLong(ByteBuf::readableBytes).sum()
                : 0;
    }

    /** Writes the whole reply, and leaves the file to the buffer. */
    void write(Reply.Items rest, boolean isResp3, ReplyBuffer out) {
        ReplyEncoder encoder = new ReplyEncoder(out);
        encoder.writeCount(rest.shape(), count + rest.items().size(), isResp3);
        out.add(file, bytes);
        encoder.writeItems(rest.shape(), rest.items(), isResp3);
    }

    void discard() {
        space.thread().execute(file::close);
    }
}
