package io.dotkv.redis.connection;

import io.dotkv.commands.Reply;
import io.dotkv.kernel.Bytes;
import io.dotkv.net.HostPort;
import io.dotkv.redis.cluster.ClusterShard;
import io.dotkv.redis.connection.LocalSentinel.Answer;
import io.dotkv.redis.port.ClientConnection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** {@code SENTINEL} and {@code ROLE}, as far as clients use them to find a server. */
record SentinelCommand(LocalSentinel sentinel) {

    /** How long a client waits for a node that knows no master. It also slows down a client that reconnects at once. */
    private static final long PATIENCE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    Subcommands subcommands() {
        Subcommands all = new Subcommands("sentinel");
        for (String word : List.of("MASTER", "PRIMARY")) {
            all.addLater("GET-" + word + "-ADDR-BY-NAME <name>", 1, 1, this::address);
            all.addLater(word + " <name>", 1, 1, this::master);
        }
        for (String word : List.of("MASTERS", "PRIMARIES")) {
            all.add(word, 0, 0, (client, _) -> masters(client));
        }
        for (String word : List.of("REPLICAS", "SLAVES")) {
            all.add(word + " <name>", 1, 1, (_, _) -> Reply.array(List.of()));
        }
        all.add("SENTINELS <name>", 1, 1, (client, _) -> sentinels(client));
        all.add(
                "MYID",
                0,
                0,
                (client, _) -> Reply.text(ClusterShard.idOf(ownAddress(client, sentinel.ask(List.of())))));
        return all;
    }

    /**
     * The reply to a client that has named its library. Lettuce tries the next sentinel only if its handshake fails,
     * and this is the one step of the handshake by which it can be told from other clients.
     */
    CompletionStage<Reply> admit(ClientConnection client) {
        return client.profile().library().startsWith("Lettuce")
                ? withMaster(client, List.of(), _ -> Reply.OK)
                : CompletableFuture.completedFuture(Reply.OK);
    }

    /**
     * Replies if the node knows a master, and otherwise closes the connection. All libraries then ask the next
     * sentinel, while some give up after a nil and others after an error.
     */
    private CompletionStage<Reply> withMaster(
            ClientConnection client, List<String> names, Function<Answer, Reply> reply) {
        Answer first = sentinel.ask(names);
        if (first.master().isPresent()) {
            return CompletableFuture.completedFuture(reply.apply(first));
        }
        CompletableFuture<Void> waited = new CompletableFuture<>();
        var _ = client.session().scheduler().schedule(() -> waited.complete(null), PATIENCE_NANOS);
        return waited.thenApply(_ -> {
            Answer second = sentinel.ask(names);
            if (second.master().isPresent()) {
                return reply.apply(second);
            }
            client.close();
            return Reply.NIL_ARRAY;
        });
    }

    /**
     * Every node that serves is a master without replicas. One that sends Sentinel clients away is a replica without a
     * link to the master, since some libraries keep the address of their master as long as it has that role.
     */
    Reply role(ClientConnection client) {
        return sentinel.redirection()
                .flatMap(answer -> answer.master().map(master -> answer.addressFor(client.localAddress(), master)))
                .map(master -> Reply.array(List.of(
                        Reply.text("slave"),
                        Reply.text(master.host()),
                        Reply.of(master.port()),
                        Reply.text("connect"),
                        Reply.of(-1))))
                .orElseGet(() -> Reply.array(List.of(Reply.text("master"), Reply.of(0), Reply.array(List.of()))));
    }

    private CompletionStage<Reply> address(ClientConnection client, List<Bytes> words) {
        return withMaster(client, List.of(nameIn(words)), answer -> {
            HostPort master =
                    answer.addressFor(client.localAddress(), answer.master().orElseThrow());
            return Reply.array(List.of(Reply.text(master.host()), Reply.text(Integer.toString(master.port()))));
        });
    }

    private CompletionStage<Reply> master(ClientConnection client, List<Bytes> words) {
        String name = nameIn(words);
        return withMaster(client, List.of(name), answer -> describe(client, name, answer));
    }

    /** It is answered also without a master, since StackExchange.Redis sends it on connections for data. */
    private Reply masters(ClientConnection client) {
        Answer answer = sentinel.ask(sentinel.listedNames());
        return Reply.array(sentinel.listedNames().stream()
                .map(name -> describe(client, name, answer))
                .toList());
    }

    private Reply sentinels(ClientConnection client) {
        Answer answer = sentinel.ask(List.of());
        return Reply.array(answer.others().stream()
                .map(other -> answer.addressFor(client.localAddress(), other))
                .map(other -> ConnectionCommands.mapOf(fieldsOf(ClusterShard.idOf(other), other, "sentinel")))
                .toList());
    }

    private static String nameIn(List<Bytes> words) {
        return ClientCommand.label("Master names", words.getFirst());
    }

    private static Reply describe(ClientConnection client, String name, Answer answer) {
        Map<String, Reply> fields = answer.master()
                .map(master -> fieldsOf(name, answer.addressFor(client.localAddress(), master), "master"))
                .orElseGet(() -> fieldsOf(name, ownAddress(client, answer), "s_down,o_down,master"));
        fields.put("role-reported", Reply.text("master"));
        fields.put("num-slaves", Reply.text("0"));
        fields.put(
                "num-other-sentinels",
                Reply.text(Integer.toString(answer.others().size())));
        fields.put("quorum", Reply.text("1"));
        return ConnectionCommands.mapOf(fields);
    }

    private static HostPort ownAddress(ClientConnection client, Answer answer) {
        return answer.addressFor(client.localAddress(), answer.own());
    }

    private static Map<String, Reply> fieldsOf(String name, HostPort address, String flags) {
        Map<String, Reply> fields = new LinkedHashMap<>();
        fields.put("name", Reply.text(name));
        fields.put("ip", Reply.text(address.host()));
        fields.put("port", Reply.text(Integer.toString(address.port())));
        fields.put("runid", Reply.text(ClusterShard.idOf(address)));
        fields.put("flags", Reply.text(flags));
        return fields;
    }
}
