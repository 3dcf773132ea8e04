package io.dotkv.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.commands.Reply;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.simulated.SimulatedTime;
import io.dotkv.kernel.trace.TraceContext;
import io.dotkv.redis.session.CommandSpec;
import io.dotkv.redis.session.ReplyChannel;
import io.dotkv.redis.session.Session;
import io.dotkv.redis.session.Sessions;
import io.dotkv.replication.api.Principal;
import io.dotkv.replication.api.RequestContext;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A connection to a node of a {@link SimulatedRedis}. Virtual time passes while it waits for a reply. */
public final class SessionClient {
    private static final long PATIENCE_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final SimulatedTime time;
    private final Session session;
    private final Deque<Reply> unread = new ArrayDeque<>();
    private CompletableFuture<Boolean> isSent = CompletableFuture.completedFuture(true);

    SessionClient(Sessions node, SimulatedTime time) {
        this.time = time;
        session = node.open(
                new Replies(),
                time,
                new RequestContext(Principal.ANONYMOUS, () -> "client", "redis", "redis", TraceContext.NONE));
    }

    /** Runs lines such as {@code MGET a b > [1, null]}: a command, and the {@linkplain #text text} of its reply. */
    public void expect(String dialogue) {
        dialogue.lines()
                .map(line -> line.split(" > ", 2))
                .forEach(both -> assertThat(call(both[0])).as(both[0]).isEqualTo(both[1]));
    }

    /** Sends a command, and reads a reply. */
    public String call(String command) {
        send(command);
        return read();
    }

    /** Runs commands between {@code MULTI} and {@code EXEC}, and returns the last reply. */
    public String exec(String... commands) {
        expect("MULTI > OK");
        Stream.of(commands)
                .forEach(command -> assertThat(call(command)).as(command).isEqualTo("QUEUED"));
        return call("EXEC");
    }

    /** Sends a command whose words are separated by single spaces. No time passes. */
    public void send(String command) {
        send(Stream.of(command.split(" ", -1)).map(Bytes::utf8).toList());
    }

    /** The same for words that need not be text. */
    public void send(List<Bytes> words) {
        session.submit(new Request(words));
        session.dispatch();
    }

    /** Sends a command, and returns when it has found nothing and waits. */
    public void block(String command) {
        send(command);
        time.runFor(TimeUnit.MILLISECONDS.toNanos(10));
        assertThat(session.isBlocked()).as("%s blocks", command).isTrue();
    }

    /** Whether a reply can be read without waiting. */
    public boolean hasReply() {
        return !unread.isEmpty();
    }

    public String read() {
        return text(reply());
    }

    /** The next reply with its types. */
    public Reply reply() {
        assertThat(time.runUntil(this::hasReply, PATIENCE_NANOS))
                .as("a reply comes")
                .isTrue();
        return unread.remove();
    }

    /** From now on its replies stay in the node. */
    public void stall() {
        isSent = new CompletableFuture<>();
    }

    /** Its replies leave the node again. */
    public void resume() {
        isSent.complete(true);
    }

    public void disconnect() {
        session.close();
        isSent.complete(false);
    }

    public Session session() {
        return session;
    }

    /** An error begins with a minus sign, items stand in brackets, and nil is {@code null}. */
    public static String text(Reply reply) {
        return switch (reply) {
            case Reply.Status(String text) -> text;
            case Reply.Failed(String text, var _) -> "-" + text;
            case Reply.Int(long value) -> Long.toString(value);
            case Reply.Real(double value) -> Double.toString(value).replaceFirst("\\.0$", "");
            case Reply.Bulk(Bytes bytes) -> new String(bytes.array(), StandardCharsets.UTF_8);
            case Reply.Nil _ -> "null";
            case Reply.Items items ->
                items.items().stream().map(SessionClient::text).toList().toString();
        };
    }

    /** Like a socket, it shows the client only what was flushed. */
    private final class Replies implements ReplyChannel {
        private final List<Reply> unflushed = new ArrayList<>();

        @Override
        public void send(Reply reply, @Nullable CommandSpec command) {
            unflushed.add(reply);
        }

        @Override
        public void flush() {
            unread.addAll(unflushed);
            unflushed.clear();
        }

        @Override
        public CompletionStage<Boolean> sent() {
            return isSent;
        }

        @Override
        public boolean isWritable() {
            return true;
        }

        @Override
        public void close() {
            flush();
        }
    }
}
