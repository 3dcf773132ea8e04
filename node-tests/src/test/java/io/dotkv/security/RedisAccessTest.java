package io.dotkv.security;

import static io.dotkv.security.TestIssuer.pem;
import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.client.call.Endpoint;
import io.dotkv.client.internal.ChannelSecurity;
import io.dotkv.client.internal.Channels;
import io.dotkv.cluster.api.Addresses;
import io.dotkv.cluster.api.Health;
import io.dotkv.cluster.api.Member;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.NodeId;
import io.dotkv.launcher.RespClient;
import io.dotkv.launcher.Run;
import io.dotkv.launcher.node.EmbeddedNode;
import io.dotkv.net.CertificateFolder;
import io.dotkv.redis.Request;
import io.dotkv.redis.forward.ForwardedProgram;
import io.dotkv.redis.forward.FromHome;
import io.dotkv.redis.forward.ProgramOutcome;
import io.dotkv.redis.forward.ProgramOutcome.NotBegun;
import io.dotkv.redis.forward.ProgramStreams;
import io.dotkv.redis.forward.ToHome;
import io.dotkv.redis.forward.grpc.GrpcProgramStreams;
import io.dotkv.redis.session.ClientProgram;
import io.dotkv.replication.api.Consistency;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** The Redis port of a whole node with certificates. Each test has a user of its own. */
@Tag("integration")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class RedisAccessTest {

    /** Commands on the key {@code k} that have a second key, or that need other arguments than ones. */
    private static final String SAMPLES = """
            bitop and cart:d k; bitop not k cart:s; bitfield k get u8 0; bitfield_ro k get u8 0; pfcount cart:s k;
            pfmerge cart:d k; pfmerge k cart:s; copy k cart:d; copy cart:s k; move k 2;
            georadius k 1 1 1 m store cart:d; georadius cart:s 1 1 1 m store k; georadius_ro k 1 1 1 m;
            georadiusbymember k a 1 m; georadiusbymember_ro k a 1 m; geosearch k frommember a byradius 1 m;
            geosearchstore cart:d k frommember a byradius 1 m; xread streams cart:s k 0 0;
            xread block 1 streams k $; xreadgroup group g c streams k >; xgroup create k g 0 mkstream;
            xgroup destroy k g; xinfo stream k; xinfo groups k; xtrim k maxlen 1; object encoding k;
            object idletime k; memory usage k; lmove k cart:d left left; blmove k cart:d left left 1;
            lmpop 1 k left; blmpop 1 1 k left; zmpop 1 k min; bzmpop 1 1 k min""";

    private Path folder;
    private TestIssuer root;
    private EmbeddedNode node;

    @BeforeAll
    void start(@TempDir Path shared) throws Exception {
        folder = shared;
        root = TestIssuer.root("root", 1);
        root.issue("node/n1", 2).writeTo(folder.resolve("n1"), pem(root));
        node = EmbeddedNode.start(
                List.of(
                        "--certs=" + folder.resolve("n1"),
                        "--data=" + folder.resolve("data"),
                        "--listen=127.0.0.1:0",
                        "--redis=127.0.0.1:0",
                        "--redis-shards=127.0.0.1:0",
                        "--audit-writes=cart:",
                        "--engine=memory",
                        "--partitions=16"),
                UnaryOperator.identity());
        GuardedNode.await(
                "the node serves",
                () -> node.isReadyWith(Set.of()).toCompletableFuture().get());
    }

    @AfterAll
    void stop() {
        node.close();
    }

    private String manage(String line) {
        List<String> words = new ArrayList<>(List.of(line.split(" ")));
        words.addAll(List.of(
                "-t",
                "60s",
                "-e",
                "127.0.0.1:" + node.port(),
                "--certs",
                folder.resolve("n1").toString()));
        Run run = Run.of(words.toArray(String[]::new));
        assertThat(run.exitCode()).as(run.err()).isZero();
        return run.out().strip();
    }

    private String newUser(String name) {
        manage("user create " + name);
        manage("role grant " + name + " read-write cart:");
        return manage("token create " + name);
    }

    private RespClient connect(TestIssuer... own) throws IOException {
        return connectTo(node.redisPort(), own);
    }

    private RespClient connectTo(int port, TestIssuer... own) throws IOException {
        SslContextBuilder tls =
                SslContextBuilder.forClient().sslProvider(SslProvider.JDK).trustManager(root.certificate());
        List.of(own).forEach(issued -> tls.keyManager(issued.key().getPrivate(), issued.certificate()));
        SSLContext context = ((JdkSslContext) tls.build()).context();
        return new RespClient(context.getSocketFactory().createSocket(InetAddress.getLoopbackAddress(), port));
    }

    private void awaitAudit(String file, String text) throws Exception {
        Path log = folder.resolve("data/audit/" + file + ".jsonl");
        GuardedNode.await(
                text,
                () -> Files.exists(log)
                        && Files.readAllLines(log).stream()
                                .anyMatch(line -> line.contains(text) && line.contains("\"redis\"")));
    }

    @Test
    void withoutTlsNothingIsRun() throws Exception {
        try (RespClient plain = RespClient.to(node.redisPort())) {
            plain.send("PING");

            assertThat(plain.rest())
                    .startsWith("-NOAUTH This node requires TLS")
                    .hasLineCount(1);
            awaitAudit("denied", "TLS_REQUIRED");
            assertThat(Run.of("precheck", "redis://localhost:" + node.redisPort())
                            .err())
                    .contains("so write rediss://");
        }
    }

    @Test
    void aUserCanSendALongPipelineBeforeItReads() throws Exception {
        String value = "0123456789".repeat(2_000);
        try (RespClient client = connect()) {
            client.call("AUTH", newUser("piper"));
            for (int pair = 0; pair < 1_500; pair++) {
                client.send("SET", "cart:long", pair + value);
                client.send("GET", "cart:long");
            }

            for (int pair = 0; pair < 1_500; pair++) {
                assertThat(client.read()).isEqualTo("OK");
                assertThat(client.read()).isEqualTo(pair + value);
            }
        }
    }

    @Test
    void aStrangerCanOnlyAuthenticate() throws Exception {
        try (RespClient stranger = connect()) {
            assertThat(stranger.text("INFO")).startsWith("-NOAUTH");
            assertThat(stranger.text("HELLO", 3)).startsWith("-NOAUTH");
            assertThat(stranger.text("AUTH", "guess")).startsWith("-WRONGPASS");
            assertThat(stranger.text("AUTH", "default", "")).startsWith("-WRONGPASS");
            stranger.write("*2\r\n$4\r\nAUTH\r\n$20000\r\n");

            assertThat(stranger.read()).isEqualTo("-ERR Protocol error: unauthenticated bulk length");
            awaitAudit("denied", "NO_CREDENTIALS");
            awaitAudit("denied", "INVALID_TOKEN");
        }
    }

    @Test
    void aTokenGivesTheRolesOfItsUserUntilReset() throws Exception {
        String token = newUser("web");
        try (RespClient client = connect()) {
            assertThat(client.text("AUTH", "other", token)).startsWith("-WRONGPASS");
            client.write(Bytes.wrap(RespClient.frame("AUTH", "web", token))
                    .concat(Bytes.wrap(RespClient.frame("SET", "cart:1", "a".repeat(20_000))))
                    .array());
            assertThat(List.of(client.reply(), client.reply())).containsOnly(Reply.OK);

            assertThat(client.text("GET", "salary:1")).startsWith("-NOPERM");
            assertThat(client.text("MEMORY", "USAGE", "salary:1")).startsWith("-NOPERM");
            String library =
                    "#!lua name=peek\nredis.register_function('peek', function(_, a) return redis.call('get', a[1]) end)";
            assertThat(client.text("FUNCTION", "LOAD", library)).startsWith("-NOPERM");
            assertThat(client.text("FUNCTION", "FLUSH")).startsWith("-NOPERM");
            try (RespClient admin = connect(root.issue("node/n2", 44))) {
                assertThat(admin.call("FUNCTION", "LOAD", library)).isEqualTo("peek");
            }
            assertThat(client.call("FCALL", "peek", 0, "cart:none")).isNull();
            assertThat(client.text("FCALL", "peek", 0, "salary:1")).startsWith("-NOPERM");
            assertThat(client.text("CONFIG", "SET", "maxmemory-policy", "allkeys-lru"))
                    .startsWith("-NOPERM");
            awaitAudit("writes", "cart:1");
            assertThat(client.call("RESET")).isEqualTo("RESET");
            assertThat(client.text("GET", "cart:1")).startsWith("-NOAUTH");
        }
    }

    @Test
    void aReaderThatLosesItsRoleWhileItWaitsGetsNothingFromTheReadOfAnother() throws Exception {
        String token = newUser("stays");
        try (RespClient writer = connect();
                RespClient stays = connect();
                RespClient leaves = connect()) {
            writer.call("AUTH", token);
            stays.call("AUTH", token);
            leaves.call("AUTH", newUser("leaves"));
            stays.write("XREAD BLOCK 0 STREAMS cart:news 0\r\n");
            GuardedNode.await("one waits", () -> writer.text("INFO", "clients").contains("blocked_clients:1"));
            leaves.write("XREAD BLOCK 0 STREAMS cart:news 0\r\n");
            GuardedNode.await("both wait", () -> writer.text("INFO", "clients").contains("blocked_clients:2"));
            manage("role revoke leaves read-write cart:");

            writer.call("XADD", "cart:news", 1, "f", "secret");

            assertThat(String.valueOf(stays.read())).contains("secret");
            assertThat(String.valueOf(leaves.read())).contains("NOPERM");
        }
    }

    @Test
    void aUserWithoutRolesRunsNoScript() throws Exception {
        manage("user create idle");
        try (RespClient client = connect()) {
            client.call("AUTH", manage("token create idle"));

            assertThat(client.text("EVAL", "return 1", 0)).startsWith("-NOPERM");
            assertThat(client.text("FCALL", "f", 0)).startsWith("-NOPERM");
            assertThat(client.text("FUNCTION", "LIST")).startsWith("-NOPERM");
            assertThat(client.text("SCRIPT", "LOAD", "return 1")).startsWith("-NOPERM");
        }
    }

    @Test
    void aCertificateNeedsNoPasswordAndSeesOnlyItsOwnUserUntilItIsRevoked() throws Exception {
        manage("user create app");
        try (RespClient app = connect(root.issue("user/app", 7));
                RespClient admin = connect(root.issue("node/n2", 8))) {
            String adminId = admin.text("CLIENT", "ID");
            assertThat(app.text("CLIENT", "LIST")).hasLineCount(1).contains(" user=app ");
            assertThat(app.call("CLIENT", "KILL", "ID", adminId)).isEqualTo(0L);
            assertThat(admin.text("CLIENT", "LIST")).contains(" user=app ");
            assertThat(admin.call("CLIENT", "KILL", "USER", "nobody")).isEqualTo(0L);
            awaitAudit("calls", "node n2");

            manage("cert revoke 7");

            assertThat(app.rest()).isEmpty();
        }
    }

    @Test
    void theLimitsOfAUserCountAllItsConnections() throws Exception {
        String token = newUser("batch");
        manage("user limit batch --bytes-in-flight 100000");
        try (RespClient holder = connect();
                RespClient other = connect()) {
            assertThat(List.of(holder.text("AUTH", token), other.text("AUTH", token)))
                    .containsOnly("OK");
            holder.write("*2\r\n$4\r\nECHO\r\n$300000\r\n" + "a".repeat(200_000));
            GuardedNode.await(
                    "the bytes count", () -> other.text("GET", "cart:2").contains("(TOO_MANY_BYTES)"));

            holder.write("a".repeat(100_000) + "\r\n");
            assertThat(String.valueOf(holder.read())).hasSize(300_000);
            GuardedNode.await("they are free", () -> other.call("GET", "cart:2") == null);

            manage("user limit batch --requests-per-second 1");
            GuardedNode.await(
                    "the rate counts", () -> other.text("GET", "cart:2").contains("(RATE_LIMITED)"));
        }
    }

    @Test
    void theFirstScriptsOfAPipelineSucceedAlthoughTheOthersExceedTheRate() throws Exception {
        manage("user create eager");
        manage("role grant eager write eager:");
        manage("user limit eager --requests-per-second 20");
        try (RespClient client = connect()) {
            client.call("AUTH", manage("token create eager"));
            client.write("EVAL \"return redis.call('set', KEYS[1], 1)\" 1 eager:1\r\n".repeat(64));

            assertThat(Stream.generate(client::read).limit(3).map(String::valueOf))
                    .containsOnly("OK");
        }
    }

    @Test
    void aUserObservesOnlyWhatItMayRead() throws Exception {
        try (RespClient client = connect()) {
            client.call("HELLO", 3, "AUTH", "observer", newUser("observer"));
            for (String command : List.of(
                    "MONITOR",
                    "SLOWLOG GET",
                    "SLOWLOG RESET",
                    "LATENCY RESET",
                    "CONFIG RESETSTAT",
                    "COMMANDLOG GET 1 SLOW",
                    "COMMANDLOG RESET SLOW",
                    "CONFIG SET notify-keyspace-events Exg",
                    "CONFIG SET slowlog-max-len 1")) {
                assertThat(client.text((Object[]) command.split(" ", -1)))
                        .as(command)
                        .startsWith("-NOPERM");
            }
            assertThat(client.call("CLIENT", "TRACKING", "ON", "BCAST", "PREFIX", "hidden", "PREFIX", "cart:seen"))
                    .isEqualTo("OK");
            manage("put hidden 1");
            manage("put cart:seen 1");

            assertThat(Stream.generate(() -> String.valueOf(client.read()))
                            .filter(message -> !message.contains("null"))
                            .findFirst())
                    .contains("[invalidate, [cart:seen]]");
            assertThat(client.text("INFO", "keyspace")).isEqualTo("# Keyspace\r\n");
        }
    }

    @Test
    void aUserWhoMayOnlyWriteSendsATransactionOnSeveralKeys() throws Exception {
        manage("user create producer");
        manage("role grant producer write job:");
        try (RespClient client = connect()) {
            client.call("HELLO", 3, "AUTH", "producer", manage("token create producer"));
            client.call("MULTI");
            client.call("SET", "job:1", "a");
            client.call("LPUSH", "job:queue", "1");

            assertThat(client.text("EXEC")).isEqualTo("[OK, 1]");
            assertThat(client.text("GET", "job:1")).startsWith("-NOPERM");
        }
    }

    @Test
    void aRoleHoldsOnlyInItsDatabases() throws Exception {
        manage("user create tenant");
        manage("role grant tenant read-write cart: --databases 3,2");
        assertThat(manage("role list")).contains("read-write 'cart:' in databases [2, 3]");
        try (RespClient client = connect()) {
            client.call("HELLO", 3, "AUTH", "tenant", manage("token create tenant"));
            for (int database : List.of(0, 1, 4)) {
                client.call("SELECT", database);
                assertThat(List.of(
                                client.text("GET", "cart:1"),
                                client.text("KEYS", "cart:*"),
                                client.text("COPY", "cart:1", "cart:1", "DB", 2),
                                client.text("SUBSCRIBE", "__keyspace@" + database + "__:cart:1")))
                        .allMatch(reply -> reply.startsWith("-NOPERM"))
                        .allMatch(reply -> reply.contains(database == 4 ? "in database 4 for" : "in database 0 for"));
            }
            client.call("SELECT", 1);
            assertThat(client.text("GET", "cart:1")).contains("also decide on the strict database");
            client.call("SELECT", 2);
            assertThat(client.text("MSET", "cart:1", "a", "cart:2", "b")).isEqualTo("OK");
            assertThat(client.text("MOVE", "cart:1", 4)).contains("lacks the role write in database 4");
            assertThat(client.text("MOVE", "cart:1", 3)).isEqualTo("1");
            assertThat(client.text("KEYS", "cart:*")).isEqualTo("[cart:2]");
            assertThat(client.text("FLUSHDB")).startsWith("-NOPERM");
            assertThat(client.text("SUBSCRIBE", "__keyspace@2__:cart:1")).doesNotContain("NOPERM");
            awaitAudit("writes", "\"database\":3");
        }
        manage("role revoke tenant read-write cart: --databases 2,3");
    }

    @Test
    void everyCommandWithAKeyNeedsARoleForIt() throws Exception {
        try (RespClient client = connect()) {
            client.call("AUTH", newUser("sweeper"));
            List<String> lines = new ArrayList<>(List.of(SAMPLES.split(";\\s", -1)));
            for (Object each : (List<?>) Objects.requireNonNull(client.call("COMMAND"))) {
                List<?> info = (List<?>) each;
                String name = info.getFirst().toString();
                boolean hasKeys =
                        !info.get(3).equals(0L) || info.get(2).toString().contains("movablekeys");
                // The roles of scripts are checked at their calls, and RESTORE gets a payload below.
                if (hasKeys
                        && !name.matches("eval.*|fcall.*|restore")
                        && lines.stream().noneMatch(line -> line.startsWith(name + " "))) {
                    lines.add(name + " 1".repeat(Math.abs(((Long) info.get(1)).intValue()) - 1));
                }
            }
            client.call("SET", "cart:dumped", 1);
            client.send("DUMP", "cart:dumped");
            byte[] payload = ((Reply.Bulk) client.reply()).bytes().array();
            for (int database : List.of(0, 1, 3)) {
                client.call("SELECT", database);
                String refusal = database == 1 ? ".*: -(NOPERM|CROSSSLOT) .*" : ".*: -NOPERM .*";
                assertThat(lines.stream().map(line -> line + ": " + client.text((Object[]) line.split(" ", -1))))
                        .as("database %d", database)
                        .hasSizeGreaterThan(150)
                        .filteredOn(reply -> !reply.matches(refusal))
                        .isEmpty();
                assertThat(client.text("RESTORE", "k", 0, payload)).startsWith("-NOPERM");
            }
        }
    }

    @Test
    void aProgramFromAnotherNodeHasTheRolesOfItsUserAndIsAudited() throws Exception {
        var _ = newUser("guest");
        root.issue("node/n2", 90).writeTo(folder.resolve("n2"), pem(root));
        Voucher guest = new Voucher("guest", false, 0);

        assertThat(forward("n2", guest, "cart:guest")).asString().contains("OK");
        assertThat(forward("n2", guest, "stock:guest")).asString().contains("NOPERM", "User guest");
        awaitAudit("writes", "192.0.2.7:1");
        assertThat(Stream.of(new Voucher("nobody", false, 0), new Voucher("guest", false, 9_999), Voucher.ANONYMOUS))
                .allSatisfy(
                        user -> assertThat(forward("n2", user, "cart:guest")).isEqualTo(NotBegun.UNABLE));
    }

    @Test
    void aUserCannotSendAProgramInTheNameOfAnother() throws Exception {
        var _ = newUser("sender");
        manage("role grant sender admin");
        root.issue("user/sender", 91).writeTo(folder.resolve("sender"), pem(root));

        assertThat(forward("sender", new Voucher("sender", false, 0), "cart:sent"))
                .isEqualTo(new ProgramOutcome.Lost());
        Path denials = folder.resolve("data/audit/denied.jsonl");
        GuardedNode.await(
                "the denial is audited",
                () -> Files.exists(denials) && Files.readString(denials).contains("NODES_ONLY"));
    }

    /** Sends a transaction that sets a key, with the certificate and in the name of a sender. */
    private ProgramOutcome forward(String sender, Voucher user, String key) throws Exception {
        Request set = new Request(Stream.of("set", key, "v").map(Bytes::utf8).toList());
        ForwardedProgram program = new ForwardedProgram(
                new ClientProgram(0, List.of(set), true, new TreeMap<>()),
                new ForwardedProgram.Terms(Consistency.DEFAULT.toString(), 5_000_000_000L, 1 << 20, 1, ""),
                new ForwardedProgram.Client(user, "192.0.2.7:1", 1, -1),
                List.of());
        CompletableFuture<ProgramOutcome> outcome = new CompletableFuture<>();
        try (Channels channels = new Channels(ChannelSecurity.of(CertificateFolder.read(folder.resolve(sender)), ""))) {
            GrpcProgramStreams lines =
                    new GrpcProgramStreams(new NodeId(sender), (_, to) -> channels.to(Endpoint.parse(to)));
            NodeId home = new NodeId("n1");
            Addresses addresses = new Addresses(
                    Optional.empty(), Optional.empty(), Optional.empty(), Optional.of("127.0.0.1:" + node.port()));
            lines.follow(List.of(new Member(home, 1, Health.ALIVE, addresses, "n1", 0, "", "", 0)));
            Objects.requireNonNull(lines.open(home, new ProgramStreams.Receiver<>() {
                        @Override
                        public void received(FromHome message) {
                            outcome.complete(((FromHome.Ended) message).outcome());
                        }

                        @Override
                        public void broken() {
                            outcome.complete(new ProgramOutcome.Lost());
                        }
                    }))
                    .send(new ToHome.Run(1, System.nanoTime() + GuardedNode.PATIENCE.toNanos(), program));
            return outcome.get(1, TimeUnit.MINUTES);
        }
    }

    @Test
    void theShardPortHasTheSameTlsAndUsers() throws IOException {
        try (RespClient client = connectTo(node.shardPort())) {
            assertThat(client.text("CLUSTER", "SLOTS")).startsWith("-NOAUTH");
            assertThat(client.text("AUTH", newUser("sharded"))).isEqualTo("OK");
            assertThat(client.call("GET", "cart:sharded")).isNull();
            assertThat(client.text("GET", "other")).startsWith("-NOPERM");
        }
    }
}
