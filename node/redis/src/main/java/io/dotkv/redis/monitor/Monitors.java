package io.dotkv.redis.monitor;

import io.dotkv.bus.Bus;
import io.dotkv.bus.Topic;
import io.dotkv.commands.CommandException;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.ByteBudget;
import io.dotkv.kernel.Bytes;
import io.dotkv.redis.Request;
import io.dotkv.redis.session.CommandSpec;
import io.dotkv.redis.session.Inbox;
import io.dotkv.redis.session.RemoteClient;
import io.dotkv.redis.session.Session;
import io.dotkv.replication.api.Access;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.HexFormat;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Sends a line for each command to the clients of {@code MONITOR} at all nodes. No command waits for such a client: if
 * the client falls behind, its connection is closed.
 *
 * @param inboxes the memory for lines that the threads of their connections have not taken yet
 */
public record Monitors(Bus bus, ByteBudget inboxes) {

    private static final ShownWords SHOWN = new ShownWords(64, 1_024);
    private static final String ESCAPED = "\\\"\n\r\t\007\b";
    private static final String ESCAPES = "\\\"nrtab";

    public boolean areAny() {
        return bus.isWanted(Topic.MONITOR);
    }

    /** @param client the address of the client, or {@code lua} */
    public void show(Instant now, Session session, String client, CommandSpec command, Request request) {
        StringBuilder line = new StringBuilder(String.format(
                Locale.ROOT,
                "%d.%06d [%d %s]",
                now.getEpochSecond(),
                now.getNano() / 1_000,
                session.database(),
                client));
        SHOWN.of(command, request).forEach(word -> quote(word, line));
        RemoteClient remoteClient = session.remoteClient();
        if (remoteClient == null) {
            bus.stream(Topic.MONITOR, Bytes.utf8(line.toString()));
        } else {
            remoteClient.offer(Topic.MONITOR, Bytes.utf8(line.toString()));
        }
    }

    private static void quote(Bytes word, StringBuilder line) {
        line.append(" \"");
        for (byte each : word.array()) {
            int escape = ESCAPED.indexOf(each & 0xff);
            if (escape >= 0) {
                line.append('\\').append(ESCAPES.charAt(escape));
            } else if (each >= ' ' && each <= '~') {
                line.append((char) each);
            } else {
                line.append("\\x").append(HexFormat.of().toHexDigits(each));
            }
        }
        line.append('"');
    }

    /** Carries out {@code MONITOR} for an administrator, on the scheduler of its session. */
    public CompletionStage<Reply> start(Session session) {
        return session.isMonitor() || session.isClosed()
                ? CompletableFuture.completedFuture(Session.NO_REPLY)
                : session.state(Viewer.class, () -> new Viewer(session, inboxes))
                        .start(bus);
    }

    private static final class Viewer {
        private final Session session;
        private final Inbox<Bytes> inbox;
        private Bus.@Nullable Listening listening;

        Viewer(Session session, ByteBudget inboxes) {
            this.session = session;
            this.inbox = new Inbox<>(session, inboxes, lines -> lines.forEach(this::receive));
            session.onReset(this::stop);
        }

        CompletionStage<Reply> start(Bus bus) {
            listening = bus.subscribe(Topic.MONITOR, (_, line) -> inbox.add(line, line.length()));
            CommandException.unless(
                    listening != null,
                    Reply.Failed.notApplied("The node has no room for more subscriptions. (OVERLOADED)"));
            return bus.settled()
                    .thenApplyAsync(
                            _ -> {
                                session.push(Reply.OK);
                                session.monitor(!session.isClosed());
                                return Session.NO_REPLY;
                            },
                            session.scheduler()::execute);
        }

        /**
         * Sends a line to the client. An empty line means that lines were lost, and closes the connection. The user's
         * role is checked anew for each line.
         */
        private void receive(Bytes line) {
            if (!session.isMonitor()) {
                return;
            }
            if (line.isEmpty() || !session.context().caller().has(Access.Role.ADMIN.anywhere())) {
                session.disconnect();
            } else {
                session.push(new Reply.Status(new String(line.array(), StandardCharsets.US_ASCII)));
            }
        }

        private void stop() {
            if (listening != null) {
                listening.close();
                listening = null;
            }
            session.monitor(false);
        }
    }
}
