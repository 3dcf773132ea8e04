package io.dotkv.redis.database;

import io.dotkv.commands.Command;
import io.dotkv.commands.Executed;
import io.dotkv.commands.Reply;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Answers commands on {@linkplain KeyNames names that no key can have}, without a replica. A command gets the reply
 * for an absent key, or an error if it would create the key.
 */
final class Placeholders {

    private Placeholders() {}

    /**
     * Gives the reply of each command.
     *
     * @param onKeys runs the commands on real keys
     */
    static CompletionStage<List<Reply>> run(
            Databases databases, List<Command> commands, Function<List<Command>, CompletionStage<List<Reply>>> onKeys) {
        if (!areIn(commands)) {
            return onKeys.apply(commands);
        }
        List<Command> real = commands.stream()
                .filter(each -> !KeyNames.isPlaceholder(each.key()))
                .toList();
        CompletionStage<List<Reply>> ran =
                real.isEmpty() ? CompletableFuture.completedFuture(List.of()) : onKeys.apply(real);
        return ran.thenApply(ofKeys -> {
            Iterator<Reply> rest = ofKeys.iterator();
            return commands.stream()
                    .map(each -> KeyNames.isPlaceholder(each.key()) ? answer(databases, each) : rest.next())
                    .toList();
        });
    }

    private static boolean areIn(List<Command> commands) {
        for (Command command : commands) {
            if (KeyNames.isPlaceholder(command.key())) {
                return true;
            }
        }
        return false;
    }

    private static Reply answer(Databases databases, Command command) {
        Executed executed = databases.tryOnAbsentKey(command);
        return executed.effect() == Executed.Effect.NONE
                ? executed.reply()
                : KeyNames.refusal(command.key()).reply();
    }
}
