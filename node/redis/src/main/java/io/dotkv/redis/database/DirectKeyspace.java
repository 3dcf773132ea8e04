package io.dotkv.redis.database;

import io.dotkv.commands.Command;
import io.dotkv.commands.Executed;
import io.dotkv.commands.Reply;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** A keyspace whose commands take effect as they are run. */
final class DirectKeyspace implements Keyspace {

    private final int database;
    private final Sender sender;
    private @Nullable String origin;

    /** Runs the first of some commands, as {@link Database#run(Requester, List)} does. */
    @FunctionalInterface
    interface Sender {
        CompletionStage<List<Executed>> send(List<Command> commands, @Nullable String origin);
    }

    DirectKeyspace(int database, Sender sender) {
        this.database = database;
        this.sender = sender;
    }

    @Override
    public int database() {
        return database;
    }

    @Override
    public CompletionStage<List<Reply>> run(List<Command> commands) {
        Replies replies = new Replies();
        return Requester.repeat(() -> {
                    int from = replies.size();
                    if (from == commands.size()) {
                        return CompletableFuture.completedFuture(false);
                    }
                    int to = from + 1;
                    long bytes = commands.get(from).sizeBytes();
                    while (to < commands.size() && Database.hasRoom(to - from, bytes)) {
                        bytes += commands.get(to++).sizeBytes();
                    }
                    return sender.send(commands.subList(from, to), origin).thenApply(some -> {
                        some.forEach(each -> replies.add(each.reply()));
                        return true;
                    });
                })
                .thenApply(_ -> replies.list());
    }

    @Override
    public boolean isTentative() {
        return false;
    }

    @Override
    public void afterCommit(Runnable effect) {
        effect.run();
    }

    @Override
    public void stepsOf(@Nullable String name) {
        origin = name;
    }
}
