package io.dotkv.redis.pubsub;

import io.dotkv.bus.Bus;
import io.dotkv.bus.Topic;
import io.dotkv.commands.Argument;
import io.dotkv.commands.CommandException;
import io.dotkv.commands.Glob;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.ByteBudget;
import io.dotkv.kernel.Bytes;
import io.dotkv.redis.Request;
import io.dotkv.redis.database.Errors;
import io.dotkv.redis.database.HostedCall;
import io.dotkv.redis.database.Keyspace;
import io.dotkv.redis.database.MessageRelay;
import io.dotkv.redis.session.CommandSpec;
import io.dotkv.redis.session.CommandSpec.Flag;
import io.dotkv.redis.session.CommandTable;
import io.dotkv.redis.session.Handler;
import io.dotkv.redis.session.KeyPositions;
import io.dotkv.redis.session.Session;
import io.dotkv.replication.api.Access;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.Result;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The commands of publish and subscribe. Before a command subscribes, publishes or reports on channels,
 * {@link #allowed} has the replication layer check the user's roles and quota.
 */
public final class PubSubCommands {

    private static final Flag[] SUBSCRIBING = {Flag.WHILE_SUBSCRIBED, Flag.NO_MULTI, Flag.NO_SCRIPT};
    private static final List<String> HELP = List.of(
            "PUBSUB <subcommand> [<arg> ...]. All count the whole cluster, except at a shard port. Subcommands are:",
            "CHANNELS [<pattern>]",
            "NUMPAT",
            "NUMSUB [<channel> ...]",
            "SHARDCHANNELS [<pattern>]",
            "SHARDNUMSUB [<channel> ...]",
            "HELP");

    private final Bus bus;
    private final ByteBudget inboxes;

    /** @param inboxes the memory for messages that the threads of their connections have not taken yet */
    public PubSubCommands(Bus bus, ByteBudget inboxes) {
        this.bus = bus;
        this.inboxes = inboxes;
    }

    public void addTo(CommandTable table) {
        for (Flavor flavor : Flavor.values()) {
            table.add(CommandSpec.local(
                    flavor.subscribe,
                    -2,
                    (session, request) -> subscribe(session, flavor, after(1, request)),
                    SUBSCRIBING));
            table.add(CommandSpec.local(
                    flavor.unsubscribe,
                    -1,
                    (session, request) -> subscriberOf(session).unsubscribe(flavor, after(1, request)),
                    SUBSCRIBING));
        }
        table.add(publishing("publish", Flavor.CHANNEL));
        table.add(publishing("spublish", Flavor.SHARD));
        table.add(CommandSpec.local("pubsub", -2, this::inspect));
    }

    /** Whether a connection has ever begun to subscribe. On the session's scheduler. */
    public static boolean hasSubscribed(Session session) {
        return session.state(Subscriber.class).isPresent();
    }

    /** Sends a message to one connection, if the connection listens to the channel. On the session's scheduler. */
    public static void publishTo(Session session, Bytes channel, Bytes payload) {
        session.state(Subscriber.class).ifPresent(subscriber -> subscriber.offer(channel, payload));
    }

    private static List<Bytes> after(int words, Request request) {
        return request.words().subList(words, request.words().size());
    }

    private Subscriber subscriberOf(Session session) {
        return session.state(Subscriber.class, () -> new Subscriber(session, bus, inboxes));
    }

    /** Runs an action on the session's scheduler if its user has the access, and is within the quota. */
    static CompletionStage<Reply> allowed(
            Session session, List<Access> access, Supplier<CompletionStage<Reply>> action) {
        return session.execute(new Operation.Authorize(access))
                .thenCompose(result -> result instanceof Result.Failed<Boolean> failed
                        ? CompletableFuture.completedFuture(Errors.of(failed))
                        : action.get());
    }

    private CompletionStage<Reply> subscribe(Session session, Flavor flavor, List<Bytes> names) {
        List<Topic> topics = names.stream().map(flavor::topic).toList();
        return allowed(
                session,
                names.stream()
                        .map(each -> flavor.toListen(session.databases(), each))
                        .toList(),
                () -> subscriberOf(session).subscribe(flavor, topics));
    }

    private CommandSpec publishing(String name, Flavor flavor) {
        Handler.TwoWays handler = new Handler.TwoWays(
                (session, request) -> publish(session, flavor, request, null),
                (session, request, keyspace) -> publishInside(session, flavor, request, keyspace));
        return new CommandSpec(name, 3, Set.of(Flag.EFFECT), KeyPositions.NONE, handler);
    }

    /** Publishes inside a transaction or script. A subscribed client gets the program's reply before the message. */
    private CompletionStage<Reply> publishInside(Session session, Flavor flavor, Request request, Keyspace program) {
        if (!session.isSubscribed()) {
            return publish(session, flavor, request, program);
        }
        return CompletableFuture.completedFuture(request)
                .thenComposeAsync(
                        _ -> {
                            subscriberOf(session).holdUntilReply();
                            return publish(session, flavor, request, program);
                        },
                        session.scheduler()::execute);
    }

    /**
     * @param program the running program, whose earlier changes must be durable before anybody gets the message; null
     *     outside of programs
     */
    private CompletionStage<Reply> publish(
            Session session, Flavor flavor, Request request, @Nullable Keyspace program) {
        Topic topic = flavor.topic(request.words().get(1));
        Bytes payload = request.words().get(2);
        if (payload.length() > Bus.MAX_PAYLOAD_BYTES) {
            throw new CommandException("ERR a message has at most " + Bus.MAX_PAYLOAD_BYTES
                    + " bytes; store it under a key, and publish the name of the key");
        }
        MessageRelay relay = session.caller().relay();
        return allowed(session, List.of(Access.Role.WRITE.on(topic.name())), () -> {
            if (program == null) {
                return send(topic, payload, relay);
            }
            HostedCall call = session.caller().hostedCall();
            if (call != null) {
                call.published(topic, payload);
            }
            return !bus.isOverloaded()
                            && program.holdBack(() -> sendAccepted(topic, payload, relay), request.sizeBytes())
                    ? CompletableFuture.completedFuture(Reply.of(bus.receivers(topic)))
                    : program.commitSoFar().thenCompose(_ -> send(topic, payload, relay));
        });
    }

    private CompletionStage<?> sendAccepted(Topic topic, Bytes payload, @Nullable MessageRelay relay) {
        return relay == null ? bus.publishAccepted(topic, payload).room() : relay.publish(topic, payload);
    }

    private CompletionStage<Reply> send(Topic topic, Bytes payload, @Nullable MessageRelay relay) {
        if (relay != null) {
            Reply receivers = Reply.of(bus.receivers(topic));
            return relay.publish(topic, payload).thenApply(_ -> receivers);
        }
        Bus.Published published = bus.publish(topic, payload);
        if (published == null) {
            throw new CommandException(Reply.Failed.notApplied("Too many messages wait for other nodes. (OVERLOADED)"));
        }
        return published.room().thenApply(_ -> Reply.of(published.receivers()));
    }

    private CompletionStage<Reply> inspect(Session session, Request request) {
        String name = Argument.option(request.words().get(1));
        List<Bytes> words = after(2, request);
        Flavor flavor = name.startsWith("shard") ? Flavor.SHARD : Flavor.CHANNEL;
        List<Access> any = List.of(Access.Role.READ.anywhere());
        return switch (name) {
            case "channels", "shardchannels" -> {
                requireAtMost(1, name, words);
                yield answered(session, any, () -> channels(session, flavor, words));
            }
            case "numsub", "shardnumsub" ->
                answered(
                        session,
                        words.stream()
                                .map(each -> flavor.toListen(session.databases(), each))
                                .toList(),
                        () -> counts(session, flavor, words));
            case "numpat" -> {
                requireAtMost(0, name, words);
                yield answered(
                        session,
                        any,
                        () -> Reply.of(names(session, Flavor.PATTERN).count()));
            }
            case "help" ->
                CompletableFuture.completedFuture(
                        Reply.array(HELP.stream().<Reply>map(Reply.Status::new).toList()));
            default ->
                throw new CommandException("ERR unknown subcommand '"
                        + Argument.shown(request.words().get(1)) + "'. Try PUBSUB HELP.");
        };
    }

    private static void requireAtMost(int count, String subcommand, List<Bytes> words) {
        if (words.size() > count) {
            throw CommandException.arity("pubsub|" + subcommand);
        }
    }

    private static CompletionStage<Reply> answered(Session session, List<Access> access, Supplier<Reply> answer) {
        return allowed(session, access, () -> CompletableFuture.completedFuture(answer.get()));
    }

    private Reply channels(Session session, Flavor flavor, List<Bytes> patterns) {
        patterns.forEach(Flavor.PATTERN::topic);
        return Reply.array(names(session, flavor)
                .filter(name -> patterns.stream().allMatch(pattern -> Glob.matches(pattern, name)))
                .filter(name -> session.context().caller().has(flavor.toListen(session.databases(), name)))
                .map(Reply::of)
                .toList());
    }

    private Stream<Bytes> names(Session session, Flavor flavor) {
        return session.share().countsOwnSubscribers() ? bus.namesHere(flavor.space) : bus.names(flavor.space);
    }

    private Reply counts(Session session, Flavor flavor, List<Bytes> names) {
        ToLongFunction<Topic> count = session.share().countsOwnSubscribers() ? bus::countHere : bus::count;
        return Reply.array(names.stream()
                .flatMap(name -> Stream.of(Reply.of(name), Reply.of(count.applyAsLong(flavor.topic(name)))))
                .toList());
    }
}
