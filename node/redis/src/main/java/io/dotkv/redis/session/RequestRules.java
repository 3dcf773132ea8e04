package io.dotkv.redis.session;

import io.dotkv.commands.Argument;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.Bytes;
import io.dotkv.redis.Request;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Why a request does not reach its handler, in the words of Valkey. */
final class RequestRules {

    private static final int SHOWN_BYTES = 128;

    private RequestRules() {}

    /** Null if the session may run or queue it. */
    static Reply.@Nullable Failed refusal(Session session, CommandSpec command, Request request) {
        if (!command.takes(request.words().size())) {
            return arity(command);
        } else if (!session.isAuthenticated() && !command.has(CommandSpec.Flag.NO_AUTH)) {
            return new Reply.Failed("NOAUTH Authentication required.");
        } else if (session.queueing() != null && command.has(CommandSpec.Flag.NO_MULTI)) {
            return new Reply.Failed("ERR Command '" + command.name() + "' not allowed inside a transaction");
        } else if (session.isSubscribed()
                && session.protocol() == 2
                && !command.has(CommandSpec.Flag.WHILE_SUBSCRIBED)) {
            return new Reply.Failed("ERR Can't execute '" + command.name()
                    + "': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET are allowed in this context");
        }
        return null;
    }

    /** Null if a script may run it. */
    static @Nullable Reply inScript(@Nullable CommandSpec command, Request request) {
        if (command == null) {
            return withAdvice("ERR Unknown command called from script", request);
        } else if (!command.takes(request.words().size())) {
            return new Reply.Failed("ERR Wrong number of args calling command from script");
        }
        return command.has(CommandSpec.Flag.NO_SCRIPT)
                ? new Reply.Failed("ERR This command is not allowed from script")
                : null;
    }

    private static Reply.Failed arity(CommandSpec command) {
        return new Reply.Failed("ERR wrong number of arguments for '" + command.name() + "' command");
    }

    static Reply.Failed unknown(Request request) {
        List<Bytes> words = request.words();
        StringBuilder shown = new StringBuilder();
        for (int at = 1; at < words.size() && shown.length() < SHOWN_BYTES; at++) {
            String word = line(words.get(at), SHOWN_BYTES - shown.length());
            shown.append('\'').append(word).append("' ");
        }
        return withAdvice(
                "ERR unknown command '" + line(words.getFirst(), SHOWN_BYTES) + "', with args beginning with: " + shown,
                request);
    }

    private static Reply.Failed withAdvice(String error, Request request) {
        return new Reply.Failed(
                Alternatives.appendedTo(error, Argument.option(request.words().getFirst())));
    }

    private static String line(Bytes word, int mostBytes) {
        return new String(word.array(), 0, Math.min(word.length(), mostBytes), StandardCharsets.UTF_8)
                .replace('\r', ' ')
                .replace('\n', ' ');
    }
}
