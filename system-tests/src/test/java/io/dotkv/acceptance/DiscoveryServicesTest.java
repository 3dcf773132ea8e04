package io.dotkv.acceptance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.dotkv.discovery.Discovery;
import io.dotkv.discovery.DiscoverySettings;
import io.dotkv.discovery.EtcdAccess;
import io.dotkv.discovery.Seed;
import io.dotkv.kernel.testkit.Ports;
import io.dotkv.net.HostPort;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Seeds from real services on loopback. A test is skipped if its programs are not on the PATH. */
@Tag("acceptance")
@Tag("soak")
class DiscoveryServicesTest {
    /** Of the service from 0 to 2, then of the nodes. */
    private final int first = Ports.free(5);

    private final List<AutoCloseable> running = new ArrayList<>();

    @TempDir
    private Path folder = Path.of("");

    @AfterEach
    void stopAll() throws Exception {
        for (AutoCloseable each : running) {
            each.close();
        }
    }

    /** The script has the ports as $0 to $4. */
    private Process start(String script) {
        List<String> command = new ArrayList<>(List.of("bash", "-ec", script));
        IntStream.range(first, first + 5).forEach(port -> command.add(Integer.toString(port)));
        try {
            Process process = new ProcessBuilder(command)
                    .directory(folder.toFile())
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.appendTo(
                            folder.resolve("scripts.log").toFile()))
                    .start();
            running.add(() -> Program.waitFor(process.destroyForcibly()));
            return process;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private boolean succeeds(String script) {
        return Program.waitFor(start(script)) == 0;
    }

    private void run(String script) {
        assertThat(succeeds(script))
                .as(() -> Program.tail(folder.resolve("scripts.log")))
                .isTrue();
    }

    private List<RunningNode> cluster(String... options) {
        List<RunningNode> nodes = new ArrayList<>();
        for (int number = 1; number <= 2; number++) {
            List<String> all = new ArrayList<>(List.of("--expect=2", "--engine=log", "--partitions=4"));
            all.addAll(List.of(options));
            nodes.add(new RunningNode("n" + number, first + 2 + number, folder, all.toArray(String[]::new)).start());
        }
        running.addAll(nodes);
        nodes.forEach(RunningNode::awaitServing);
        return nodes;
    }

    private static void aMemberRestartsWithout(Process service, List<RunningNode> nodes) {
        var _ = Program.waitFor(service.destroyForcibly());
        assertThat(nodes.getLast().stop()).isZero();
        nodes.getLast().start().awaitServing();
        var _ = Calls.answered("a write", () -> Calls.put(nodes.getLast(), "key", "value"));
    }

    private List<String> lookUp(String seed) {
        DiscoverySettings settings = new DiscoverySettings(
                List.of(Seed.parse(seed)), Optional.of(new HostPort("127.0.0.1", first)), EtcdAccess.NONE);
        try (Discovery discovery = new Discovery(settings)) {
            return discovery
                    .resolve(seed)
                    .exceptionally(_ -> List.of())
                    .toCompletableFuture()
                    .join();
        }
    }

    @Test
    void dnsmasq() throws IOException {
        assumeTrue(succeeds("command -v dnsmasq"));
        String many = IntStream.rangeClosed(1, 50)
                .mapToObj(host -> "127.0.0." + host + " many.test\n")
                .collect(Collectors.joining());
        Files.writeString(folder.resolve("hosts"), many + "::1 many.test\n127.0.0.1 kv.test\n");
        Process dnsmasq = start("""
                exec dnsmasq --no-daemon --conf-file=/dev/null --no-resolv --no-hosts --addn-hosts="$PWD/hosts" \
                  --bind-interfaces --listen-address=127.0.0.1 --port=$0 --srv-host=_kv._tcp.test,kv.test,$4
                """);

        Calls.await(
                "all addresses, which need TCP", () -> lookUp("dns:many.test:1").size() == 51);
        assertThat(lookUp("srv:_kv._tcp.test")).containsExactly("127.0.0.1:" + (first + 4));
        aMemberRestartsWithout(
                dnsmasq, cluster("--seeds=dns:kv.test:" + (first + 3), "--dns-server=127.0.0.1:" + first));
    }

    @Test
    void consul() {
        assumeTrue(succeeds("command -v consul && command -v curl"));
        int server = Ports.free(1);
        Process consul = start("""
                exec consul agent -dev -node test -bind 127.0.0.1 -client 127.0.0.1 -hcl "disable_update_check = true
                  dns_config { enable_truncate = true }
                  ports { dns = $0, http = $1, serf_lan = $2, server = %d, serf_wan = -1, grpc = -1 }"
                """.formatted(server));
        String register = """
                add() { curl -fsS --noproxy '*' -X PUT "http://127.0.0.1:$http/v1/agent/service/register" \
                  -d '{"Name": "'$1'", "ID": "'$1$2$3'", "Address": "'$2'", "Port": '$3'}'; }
                http=$1; add dotkv 127.0.0.1 $3; add dotkv 127.0.0.1 $4
                for host in 1 2 3 4 5; do add many 127.0.0.$host 1; done
                """;
        Calls.await("the services are registered", () -> succeeds(register));

        Calls.await(
                "more than fit into UDP",
                () -> lookUp("srv:many.service.consul").size() == 5);
        assertThat(lookUp("dns:many.service.consul:1"))
                .containsExactlyInAnyOrderElementsOf(lookUp("srv:many.service.consul"));
        aMemberRestartsWithout(consul, cluster("--seeds=srv:dotkv.service.consul", "--dns-server=127.0.0.1:" + first));
    }

    @Test
    void etcdWithCertificatesAndUsers() {
        assumeTrue(succeeds("command -v etcd && command -v openssl && command -v curl"));
        run("""
                new() { openssl req -x509 -newkey rsa:2048 -nodes -days 1 -subj /O=$1 -keyout $1.key -out $1.crt "${@:2}"; }
                new ca
                for name in etcd node; do new $name -CA ca.crt -CAkey ca.key -addext subjectAltName=IP:127.0.0.1; done
                echo sesame >password
                """);
        Process etcd = start("""
                exec etcd --data-dir etcd --listen-client-urls https://127.0.0.1:$0 --advertise-client-urls https://127.0.0.1:$0 \
                  --listen-peer-urls http://127.0.0.1:$1 --initial-advertise-peer-urls http://127.0.0.1:$1 \
                  --initial-cluster default=http://127.0.0.1:$1 \
                  --cert-file etcd.crt --key-file etcd.key --trusted-ca-file ca.crt --client-cert-auth
                """);
        String call = """
                call() { curl -fsS --noproxy '*' --cacert ca.crt --cert node.crt --key node.key \
                  -H "Authorization: $token" "https://127.0.0.1:$0/v3/$1" -d "$2"; }
                keys='"key": "'$(printf /dotkv/ | base64)'", "range_end": "'$(printf /dotkv0 | base64)'"'
                """;
        Calls.await("etcd serves", () -> succeeds(call + "call kv/range \"{$keys}\""));
        run(call + """
                for name in root dotkv; do
                  call auth/role/add '{"name": "'$name'"}'
                  call auth/user/add '{"name": "'$name'", "password": "sesame"}'
                  call auth/user/grant '{"user": "'$name'", "role": "'$name'"}'
                done
                call auth/role/grant '{"name": "dotkv", "perm": {"permType": "READWRITE", '"$keys"'}}'
                call auth/enable '{}'
                """);
        String list = call + """
                token=$(call auth/authenticate '{"name": "root", "password": "sesame"}' | sed 's/.*"token":"\\([^"]*\\).*/\\1/')
                leases=$(call kv/range "{$keys}" | grep -o '"lease":"[0-9]*' | cut -d'"' -f4)
                """;
        List<RunningNode> nodes = cluster(
                "--seeds=etcd:https://127.0.0.1:%d/dotkv,etcd:https://127.0.0.1:%d/dotkv".formatted(first + 2, first),
                "--etcd-ca=" + folder.resolve("ca.crt"),
                "--etcd-cert=" + folder.resolve("node.crt"),
                "--etcd-key=" + folder.resolve("node.key"),
                "--etcd-user=dotkv",
                "--etcd-password-file=" + folder.resolve("password"));
        String count = list + "[ $(echo $leases | wc -w) = %d ]";
        Calls.await("both are registered", () -> succeeds(count.formatted(2)));

        run(list + "for lease in $leases; do call lease/revoke '{\"ID\": \"'$lease'\"}'; done");
        Calls.await("both are registered again", () -> succeeds(count.formatted(2)));
        run(list + "sleep 16; before=$leases\n" + list + "[ \"$leases\" = \"$before\" ]");
        assertThat(nodes.getLast().stop()).isZero();
        run(count.formatted(1));

        nodes.getLast().start().awaitServing();
        aMemberRestartsWithout(etcd, nodes);
        assertThat(nodes.getLast().logLines()).noneMatch(line -> line.contains("sesame"));
    }
}
