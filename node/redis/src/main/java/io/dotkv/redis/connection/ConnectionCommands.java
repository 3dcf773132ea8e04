package io.dotkv.redis.connection;

import static io.dotkv.redis.connection.Subcommands.clientOf;
import static io.dotkv.redis.connection.Subcommands.text;
import static io.dotkv.redis.session.CommandSpec.Flag.NO_AUTH;
import static io.dotkv.redis.session.CommandSpec.Flag.NO_MULTI;
import static io.dotkv.redis.session.CommandSpec.Flag.NO_SCRIPT;
import static io.dotkv.redis.session.CommandSpec.Flag.UNQUEUED;
import static io.dotkv.redis.session.CommandSpec.Flag.WHILE_BUSY;
import static io.dotkv.redis.session.CommandSpec.Flag.WHILE_SUBSCRIBED;

import io.dotkv.commands.Argument;
import io.dotkv.commands.CommandException;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.Bytes;
import io.dotkv.redis.Request;
import io.dotkv.redis.monitor.Monitors;
import io.dotkv.redis.port.ClientConnection;
import io.dotkv.redis.port.ClientLogin;
import io.dotkv.redis.port.RedisPort;
import io.dotkv.redis.port.SyncCommands;
import io.dotkv.redis.session.Alternatives;
import io.dotkv.redis.session.CommandSpec;
import io.dotkv.redis.session.CommandTable;
import io.dotkv.redis.session.ConfigParameter;
import io.dotkv.redis.session.Handler;
import io.dotkv.redis.session.KeyPositions;
import io.dotkv.redis.session.Session;
import io.dotkv.replication.api.Access;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/** Adds the commands of this package to the command table, and implements those without subcommands. */
public final class ConnectionCommands {

    /** Client libraries recognize a server without cluster mode by this text. */
    private static final String NO_CLUSTER = "ERR This instance has cluster support disabled";

    /**
     * The subcommands of {@code CLUSTER} that clients probe with. Some clients compare the exact text of the error, so
     * no advice is appended to it.
     */
    private static final Set<String> PROBES = Set.of("info", "keyslot", "myid", "nodes", "shards", "slots");

    private ConnectionCommands() {}

    public static void addTo(
            CommandTable table,
            RedisPort port,
            NodeFacts node,
            List<ConfigParameter> ofNode,
            Observation observation,
            LocalSentinel local) {
        List<ConfigParameter> parameters = Stream.concat(ofNode.stream(), observation.parameters().stream())
                .toList();
        InfoCounters counters = new InfoCounters(port.statistics(), node, observation.statistics);
        Subcommands config = new ConfigCommand(parameters).subcommands();
        config.addForAdmin("RESETSTAT", 0, 0, (_, _) -> {
            counters.reset();
            return Reply.OK;
        });
        Subcommands modules = new Subcommands("module");
        modules.add("LIST", 0, 0, (_, _) -> Reply.array(List.of()));
        TimingCommands timing = new TimingCommands(observation.slow, observation.spikes, observation.statistics);
        SentinelCommand sentinel = new SentinelCommand(local);
        ClusterModeCommand cluster = new ClusterModeCommand(local, node, port);
        List.of(
                        CommandSpec.local(
                                "client", -2, new ClientCommand(port).subcommands(observation, sentinel), NO_SCRIPT),
                        CommandSpec.local("sentinel", -2, sentinel.subcommands(), NO_SCRIPT),
                        immediate("role", 1, (session, _) -> sentinel.role(clientOf(session)), NO_SCRIPT),
                        CommandSpec.local("command", -1, new CommandCommand(table, node::isClusterFor)),
                        // CONFIG runs even while a script causes BUSY errors, so an admin can raise their threshold.
                        CommandSpec.local("config", -2, config, NO_SCRIPT, WHILE_BUSY),
                        CommandSpec.local(
                                "info", -1, new InfoCommand(port, cluster, counters, observation.tracking, parameters)),
                        CommandSpec.local("slowlog", -2, timing.slowlog()),
                        CommandSpec.local("commandlog", -2, timing.commandlog()),
                        CommandSpec.local("acl", -2, new AclCommand(table).subcommands(), NO_SCRIPT),
                        CommandSpec.local("module", -2, modules, NO_SCRIPT),
                        immediate("lolwut", -1, (_, _) -> Reply.text("DotKV ver. " + node.version() + "\n")),
                        CommandSpec.local("latency", -2, timing.latency(), NO_SCRIPT),
                        CommandSpec.local(
                                "monitor",
                                1,
                                (session, _) -> monitor(session, observation.monitors),
                                NO_SCRIPT,
                                NO_MULTI))
                .forEach(table::add);
        Subcommands ofCluster = cluster.subcommands();
        Handler.Local alone = (session, request) -> node.isClusterFor(session)
                ? ofCluster.run(session, request)
                : CompletableFuture.completedFuture(noCluster(request));
        Handler.OnKeys inTransaction = (session, request, _) -> {
            CommandException.unless(
                    !node.isClusterFor(session)
                            || !Argument.option(request.words().get(1)).endsWith("keysinslot"),
                    "ERR the keys of a slot cannot be listed inside a transaction");
            return alone.run(session, request);
        };
        table.add(new CommandSpec(
                "cluster", -2, Set.of(NO_SCRIPT), KeyPositions.NONE, new Handler.TwoWays(alone, inTransaction)));
        if (node.isClusterMode()) {
            table.add(immediate("asking", 1, (_, _) -> Reply.OK));
        }
        addSimpleOnes(table, node);
        new DiskCommands(node.disk(), node.isServing()).addTo(table);
        new SyncCommands(port).addTo(table);
    }

    private static CompletionStage<Reply> monitor(Session session, Monitors monitors) {
        return Subcommands.require(session, Access.Role.ADMIN).thenCompose(_ -> monitors.start(session));
    }

    private static void addSimpleOnes(CommandTable table, NodeFacts node) {
        List.of(
                        immediate("ping", -1, ConnectionCommands::ping, WHILE_SUBSCRIBED),
                        immediate(
                                "echo",
                                2,
                                (_, request) -> Reply.of(request.words().get(1))),
                        new CommandSpec(
                                "time",
                                1,
                                Set.of(),
                                KeyPositions.NONE,
                                new Handler.TwoWays(
                                        (_, _) -> time(Instant.now()),
                                        (_, _, keyspace) -> time(keyspace.time(Instant.now())))),
                        immediate("readonly", 1, (session, _) -> readAtReplicas(session, true)),
                        immediate("readwrite", 1, (session, _) -> readAtReplicas(session, false)),
                        immediate("replicaof", 3, (_, request) -> replicaOf(request), NO_SCRIPT),
                        immediate("slaveof", 3, (_, request) -> replicaOf(request), NO_SCRIPT),
                        immediate("auth", -2, ConnectionCommands::auth, NO_AUTH, WHILE_BUSY, NO_SCRIPT, NO_MULTI),
                        immediate(
                                "hello",
                                -1,
                                (session, request) -> hello(session, request, node.mode(session)),
                                NO_AUTH,
                                WHILE_BUSY,
                                NO_SCRIPT,
                                NO_MULTI),
                        immediate(
                                "quit",
                                -1,
                                (session, _) -> quit(session),
                                NO_AUTH,
                                WHILE_BUSY,
                                NO_SCRIPT,
                                UNQUEUED,
                                WHILE_SUBSCRIBED),
                        immediate(
                                "reset",
                                1,
                                (session, _) -> reset(session),
                                NO_AUTH,
                                WHILE_BUSY,
                                NO_SCRIPT,
                                UNQUEUED,
                                WHILE_SUBSCRIBED))
                .forEach(table::add);
    }

    private static CommandSpec immediate(
            String name, int arity, BiFunction<Session, Request, Reply> answer, CommandSpec.Flag... flags) {
        return CommandSpec.local(name, arity, Handler.immediate(answer), flags);
    }

    private static Reply ping(Session session, Request request) {
        List<Bytes> words = request.words();
        if (words.size() > 2) {
            throw CommandException.arity("ping");
        }
        if (session.isSubscribed() && session.protocol() == 2) {
            return Reply.array(List.of(Reply.text("pong"), Reply.of(words.size() == 2 ? words.get(1) : Bytes.EMPTY)));
        }
        return words.size() == 2 ? Reply.of(words.get(1)) : new Reply.Status("PONG");
    }

    private static CompletionStage<Reply> time(Instant now) {
        return CompletableFuture.completedFuture(Reply.array(List.of(
                Reply.text(Long.toString(now.getEpochSecond())), Reply.text(Integer.toString(now.getNano() / 1000)))));
    }

    /** Only {@code REPLICAOF NO ONE} succeeds, because a node never is the replica of a Redis server. */
    private static Reply replicaOf(Request request) {
        return request.after(0).stream().map(Argument::option).toList().equals(List.of("no", "one"))
                ? Reply.OK
                : new Reply.Failed(
                        Alternatives.appendedTo("ERR a node cannot be the replica of a Redis", request.name()));
    }

    private static Reply noCluster(Request request) {
        boolean isProbe = PROBES.contains(Argument.option(request.words().get(1)));
        return new Reply.Failed(isProbe ? NO_CLUSTER : Alternatives.appendedTo(NO_CLUSTER, "cluster"));
    }

    private static Reply readAtReplicas(Session session, boolean isOn) {
        session.readsAtReplicas(isOn);
        return Reply.OK;
    }

    private static Reply quit(Session session) {
        session.quit();
        return Reply.OK;
    }

    private static Reply reset(Session session) {
        ClientConnection client = clientOf(session);
        session.reset();
        client.profile().setName("");
        client.profile().dropReplies(0);
        return client.login().byConnection().orElse(new Reply.Status("RESET"));
    }

    private static Reply auth(Session session, Request request) {
        List<Bytes> words = request.words();
        ClientLogin login = clientOf(session).login();
        if (words.size() > 3) {
            throw CommandException.syntax();
        }
        if (words.size() == 2 && !login.hasPasswords()) {
            throw new CommandException(
                    "ERR AUTH <password> called without any password configured for the default user."
                            + " Are you sure your configuration is correct?");
        }
        login.byToken(words.size() == 2 ? ClientLogin.DEFAULT_USER : text(words.get(1)), text(words.getLast()));
        return Reply.OK;
    }

    private static Reply hello(Session session, Request request, String mode) {
        List<Bytes> words = request.words();
        ClientConnection client = clientOf(session);
        long protocol = words.size() == 1
                ? session.protocol()
                : Subcommands.integer(words.get(1), "ERR Protocol version is not an integer or out of range");
        if (protocol != 2 && protocol != 3) {
            throw new CommandException("NOPROTO unsupported protocol version");
        }
        String name = client.profile().name();
        int authAt = 0;
        for (int at = 2; at < words.size(); at++) {
            String option = Argument.option(words.get(at));
            if (option.equals("auth") && at + 2 < words.size()) {
                authAt = at;
                at += 2;
            } else if (option.equals("setname") && at + 1 < words.size()) {
                name = ClientCommand.label("Client names", words.get(++at));
            } else {
                throw new CommandException("ERR Syntax error in HELLO option '" + Argument.shown(words.get(at)) + "'");
            }
        }
        if (authAt > 0) {
            client.login().byToken(text(words.get(authAt + 1)), text(words.get(authAt + 2)));
        }
        if (client.login().isStranger()) {
            throw new CommandException("NOAUTH HELLO must be called with the client already authenticated, otherwise"
                    + " send HELLO <proto> AUTH <user> <pass>");
        }
        client.profile().setName(name);
        session.protocol((int) protocol);
        return greeting(protocol, client.id(), mode);
    }

    private static Reply greeting(long protocol, long id, String mode) {
        Map<String, Reply> fields = new LinkedHashMap<>();
        fields.put("server", Reply.text("dotkv"));
        fields.put("version", Reply.text(NodeFacts.REDIS_VERSION));
        fields.put("proto", Reply.of(protocol));
        fields.put("id", Reply.of(id));
        fields.put("mode", Reply.text(mode));
        fields.put("role", Reply.text("master"));
        fields.put("modules", Reply.array(List.of()));
        return mapOf(fields);
    }

    static Reply mapOf(Map<String, Reply> fields) {
        return new Reply.Items(
                Reply.Shape.MAP,
                fields.entrySet().stream()
                        .flatMap(field -> Stream.of(Reply.text(field.getKey()), field.getValue()))
                        .toList());
    }
}
