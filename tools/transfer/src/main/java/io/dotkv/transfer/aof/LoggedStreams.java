package io.dotkv.transfer.aof;

import io.dotkv.commands.Argument;
import io.dotkv.commands.CommandException;
import io.dotkv.commands.Reply;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.Bytes;
import java.util.ArrayList;
import java.util.List;

/**
 * Replays the stream commands of a Redis server's append-only file that need more than one verb, or an internal verb,
 * whose name begins with a dot.
 *
 * <p>A replay normally runs commands at a fixed time in the past, so that no key expires meanwhile. Most stream
 * commands run at the present time instead ({@link LoggedKey#runNow}), because they record when consumers were seen.
 */
final class LoggedStreams {

    private LoggedStreams() {}

    static void run(LoggedCommand command, LoggedKey key) {
        switch (command.name()) {
            case "xadd", "xtrim" -> addAndTrim(command, key);
            case "xgroup" -> {
                String verb = ".xgroup-" + command.option(1);
                CommandException.unless(Verbs.find(verb) != null, "ERR unknown subcommand");
                if (command.option(1).matches("destroy|delconsumer")) {
                    inSteps(key, verb, command.from(3));
                } else {
                    key.runNow(verb, command.from(3));
                }
            }
            default -> key.runNow("." + command.name(), command.from(2));
        }
    }

    /**
     * Replays an {@code XADD} or {@code XTRIM}. The Redis server has rewritten an approximate trim ({@code ~}) as an
     * exact one before it logged the command. It may have left the {@code LIMIT} option in place, which is ignored
     * here.
     */
    private static void addAndTrim(LoggedCommand command, LoggedKey key) {
        List<Bytes> trim = new ArrayList<>();
        List<Bytes> add = new ArrayList<>();
        int at = 2;
        while (at < command.words().size() && command.option(at).matches("nomkstream|keepref|limit|maxlen|minid")) {
            switch (command.option(at++)) {
                case "nomkstream" -> add.add(command.word(at - 1));
                case "keepref" -> {}
                case "limit" -> at++;
                default -> {
                    trim.add(command.word(at - 1));
                    at += command.option(at).matches("[=~]") ? 1 : 0;
                    trim.add(command.word(at++));
                }
            }
        }
        if (command.name().equals("xadd")) {
            add.addAll(command.from(at));
            key.runNow("xadd", add);
        } else {
            trim.addAll(command.from(at));
        }
        if (!trim.isEmpty()) {
            inSteps(key, ".xtrim", trim);
        }
    }

    /**
     * Repeats a verb that works in steps, until it is done. The verb takes the total so far, and replies with the new
     * total and whether it has more to do.
     */
    private static void inSteps(LoggedKey key, String verb, List<Bytes> arguments) {
        List<Bytes> words = new ArrayList<>(arguments);
        words.addFirst(Argument.of(0));
        for (boolean hasMore = true; hasMore; ) {
            List<Reply> step = ((Reply.Items) key.run(verb, words)).items();
            words.set(0, Argument.of(((Reply.Int) step.getFirst()).value()));
            hasMore = step.getLast().equals(Reply.of(true));
        }
    }
}
