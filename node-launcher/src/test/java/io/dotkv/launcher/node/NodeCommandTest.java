package io.dotkv.launcher.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dotkv.cli.api.UsageException;
import io.dotkv.server.limits.OwnMemory;
import io.dotkv.storage.identity.FileIdentityStore;
import io.dotkv.storage.identity.Identity;
import io.dotkv.storage.identity.Owner;
import io.dotkv.storage.local.StorageSettings;
import io.dotkv.telemetry.metrics.MetricsSettings;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;

@Tag("integration")
class NodeCommandTest {
    @TempDir
    private Path data = Path.of("");

    private NodeSettings settings(String... options) {
        NodeCommand node = new NodeCommand();
        CommandLine command =
                new CommandLine(node).setCaseInsensitiveEnumValuesAllowed(true).setOverwrittenOptionsAllowed(true);
        List<String> all =
                new ArrayList<>(List.of("--data", data.toString(), "--insecure", "--listen", "localhost:3906"));
        all.addAll(List.of(options));
        command.parseArgs(all.toArray(String[]::new));
        return node.settings();
    }

    private void dataOf(String node) {
        new FileIdentityStore(NodeSettings.identityIn(data), false)
                .save(new Identity(
                        new Owner("cluster", node, 1), 1, List.of(1L), "storage", "machine", false, false, 1));
    }

    @Test
    void metricsOptionsAreChecked() {
        assertThat(settings().metrics()).isEqualTo(new MetricsSettings(Optional.empty(), Optional.empty(), false));
        assertThat(settings("--otlp-metrics", "https://host/own").metrics().otlp())
                .contains(URI.create("https://host/own"));
        for (String url : List.of("host:4318", "http://", "http://user:secret@host")) {
            assertThatThrownBy(() -> settings("--otlp-metrics", url))
                    .isInstanceOf(UsageException.class)
                    .hasMessageNotContaining("secret");
        }
        assertThatThrownBy(() -> settings("--services", "storage", "--canary")).hasMessageContaining("--canary is for");
    }

    @ParameterizedTest
    @CsvSource({
        "--join-only, --join-only needs --seeds",
        "--seeds=dns:a:1 --expect=1, each node that discovers only itself",
        "--seeds=a:1 --expect=2 --dns-server=127.0.0.1:8600, --dns-server needs a seed",
        "--seeds=etcd:http://a:1/x --expect=2 --etcd-ca=ca, etcd:https://",
        "--seeds=etcd:https://a:1/x --expect=2 --etcd-ca=missing, missing does not exist",
        "--seeds=etcd:https://a:1/x --expect=2 --etcd-cert=cert, need each other",
        "--seeds=etcd:http://a:1/x --expect=2 --etcd-user=ann:secret --etcd-password-file=x, only the name"
    })
    void optionsOfDiscoveryThatContradictAreRefused(String options, String cause) {
        assertThatThrownBy(() -> settings(options.split(" ", -1)))
                .isInstanceOf(UsageException.class)
                .hasMessageContaining(cause)
                .hasMessageNotContaining("secret");
    }

    @Test
    void redeliveryTakesTheDatabasesThatItNames() {
        assertThat(settings("--redis=127.0.0.1:0", "--redis-redeliver", "db0,db12")
                        .redis()
                        .orElseThrow()
                        .redelivering())
                .containsExactlyInAnyOrder(0, 12);
        for (String value : List.of("0", "1", "db16", "db2,", "all")) {
            assertThatThrownBy(() -> settings("--redis=127.0.0.1:0", "--redis-redeliver=" + value))
                    .isInstanceOf(UsageException.class)
                    .hasMessageContaining("such as db0,db2");
        }
    }

    @Test
    void cachesAreDeclaredByDatabase() {
        var caches = settings("--redis=127.0.0.1:0", "--redis-maxmemory=1k,2=1mb", "--redis-maxmemory=2=2KB")
                .redis()
                .orElseThrow()
                .caches();

        assertThat(caches.sizes()).isEqualTo(Map.of(0, 1_000L, 2, 2_048L));
    }

    @ParameterizedTest
    @CsvSource({
        "--redis-maxmemory=much, a size such as",
        "--redis-maxmemory=2=, a size such as",
        "--redis-maxmemory=16=1gb, 0 to 15",
        "--redis-maxmemory-policy=lru, allkeys-lru",
        "--redis-maxmemory-policy=1=allkeys-lru, never a cache"
    })
    void malformedCachesAreRefused(String option, String cause) {
        assertThatThrownBy(() -> settings("--redis=127.0.0.1:0", option))
                .isInstanceOf(UsageException.class)
                .hasMessageContaining(cause);
    }

    @Test
    void theClusterLayerLearnsWhichSeedsAreDiscovered() {
        var forming = settings("--seeds=dns:3001, dns:a:1", "--expect=1", "--join-only")
                .cluster()
                .forming();

        assertThat(forming.seeds()).containsExactly("dns:3001", "dns:a:1");
        assertThat(forming.discovered()).containsExactly("dns:a:1");
        assertThat(forming.isJoinOnly()).isTrue();
    }

    @Test
    void aNodeWithoutDataIsNamedByItsPort() {
        assertThat(settings().name().name()).isEqualTo("n3906");
    }

    @Test
    void aNodeThatListensElsewhereKeepsTheNameThatItsDataHas() {
        dataOf("n3905");
        assertThat(settings().name().name()).isEqualTo("n3905");
        assertThat(settings("--name", "n3905").name().name()).isEqualTo("n3905");
    }

    @Test
    void aNodeOfAnotherNameIsNotGivenTheData() {
        dataOf("n3905");
        assertThatThrownBy(() -> settings("--name", "n2"))
                .isInstanceOf(UsageException.class)
                .hasMessageContaining("this storage belongs to node n3905 and was assigned to node n2");
    }

    @Test
    void aStorageAloneIsNotNamedByTheNodeThatItWorksFor() {
        dataOf("m1");
        assertThat(settings("--services", "storage", "--name", "s1").name().name())
                .isEqualTo("s1");
    }

    @Test
    void aNodeThatCannotListenLeavesNoDataBehind() throws IOException {
        Path fresh = data.resolve("fresh");
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"))) {
            String listen = "127.0.0.1:" + taken.getLocalPort();
            CommandLine command = new CommandLine(new NodeCommand()).setCaseInsensitiveEnumValuesAllowed(true);
            assertThat(command.execute("--listen", listen, "--insecure", "--data", fresh.toString()))
                    .isEqualTo(7);
        }
        assertThat(fresh).doesNotExist();
    }

    @ParameterizedTest
    @CsvSource({
        "localhost:1, localhost:1",
        "127.0.0.1:1, 127.0.0.1:1",
        "[::1]:1, [::1]:1",
        "n1.example:1, n1.example:1",
        "0.0.0.0:1, localhost:1",
        "[::]:1, localhost:1",
        "*:1, localhost:1"
    })
    void aNodeOnItsOwnIsReachedWhereItListens(String listen, String reached) {
        assertThat(settings("--listen", listen).advertise()).hasToString(reached);
    }

    @ParameterizedTest
    @ValueSource(strings = {"localhost:1", "127.0.0.1:1", "[::1]:1", "n1.example:1"})
    void anyAddressAndNameCanBeAdvertisedOfANodeThatListensOnAll(String advertise) {
        for (String listen : List.of("0.0.0.0:1", "[::]:1", "*:1", "127.0.0.1:1", "[::1]:1", "localhost:1")) {
            String[] options = {"--listen", listen, "--advertise", advertise, "--seeds", advertise, "--expect", "1"};
            assertThat(settings(options).advertise()).hasToString(advertise);
            assertThat(settings(options).seeds()).containsExactly(advertise);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"0.0.0.0:1", "[::]:1", "*:1", "localhost:0"})
    void whatNobodyCanConnectToIsNeitherAdvertisedNorASeedNorALayer(String address) {
        for (String option : List.of("--advertise", "--storage", "--gossip", "--cluster")) {
            assertThatThrownBy(() -> settings(option, address))
                    .isInstanceOf(ParameterException.class)
                    .hasMessageContaining("'" + address + "'");
        }
        assertThatThrownBy(() -> settings("--seeds", "localhost:1," + address, "--expect", "2"))
                .isInstanceOf(UsageException.class)
                .hasMessageContaining("'" + address + "'");
    }

    @ParameterizedTest
    @ValueSource(strings = {"0.0.0.0:1", "[::]:1", "*:1", "localhost:0"})
    void aMemberSaysWhereTheOthersReachIt(String listen) {
        assertThatThrownBy(() -> settings("--listen", listen, "--seeds", "localhost:2", "--expect", "2"))
                .isInstanceOf(UsageException.class)
                .hasMessageContaining("--listen " + listen);
    }

    @ParameterizedTest
    @ValueSource(strings = {"--listen", "--advertise", "--seeds", "--storage", "--gossip", "--cluster"})
    void anIpv6AddressWithoutBracketsIsRefusedWithASentenceThatShowsThem(String option) {
        assertThatThrownBy(() -> settings(option, "::1:3001", "--expect", "1"))
                .isInstanceOfAny(ParameterException.class, UsageException.class)
                .hasMessageContaining("an IPv6 address stands in brackets: [::1]:3001");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--otlp-traces=localhost:4318",
                "--otlp-traces=http://ann:secret@host",
                "--trace-ratio=2",
                "--log-level=loud",
                "--log-level=info,io.grpc=debug",
                "--max-requests=0",
                "--slow-request-ms=-1"
            })
    void invalidOptionsOfLogsAndTracesAreRefused(String option) {
        assertThatThrownBy(() -> settings(option))
                .isInstanceOf(UsageException.class)
                .hasMessageStartingWith(option.substring(0, option.indexOf('=')))
                .hasMessageNotContaining("secret");
    }

    @Test
    void theThreadsFollowTheCores() {
        assertThat(settings("--cores=2").storageSettings().threads()).isEqualTo(new StorageSettings.Threads(1, 4));
        assertThat(settings("--cores=6").storageSettings().threads()).isEqualTo(new StorageSettings.Threads(3, 6));
        assertThat(settings("--cores=32").eventLoops()).isEqualTo(16);
        assertThatThrownBy(() -> settings("--cores=0")).hasMessage("--cores takes 1 to 1024");
    }

    @Test
    void theMemoryIsANumberOrAuto() {
        assertThat(settings("--memory-mib=auto").memory().limit() >> 20).isEqualTo((OwnMemory.total() >> 20) * 3 / 4);
        assertThatThrownBy(() -> settings("--memory-mib=2g"))
                .isInstanceOf(UsageException.class)
                .hasMessageContaining("or auto");
    }
}
