package io.dotkv.discovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dotkv.kernel.testkit.Ports;
import io.dotkv.kernel.testkit.Until;
import io.dotkv.net.HostPort;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
class DiscoveryTest {
    private static final HostPort OWN = new HostPort("127.0.0.1", 3001);

    @AutoClose
    private final FakeDns dns = new FakeDns();

    @AutoClose
    private final FakeEtcd etcd = new FakeEtcd();

    private final String prefix = etcd.seed("/dotkv");
    private final List<Discovery> opened = new ArrayList<>();
    private EtcdAccess access = EtcdAccess.NONE;
    private Duration deadline = Duration.ofMinutes(1);

    @AfterEach
    void closeAll() {
        opened.forEach(Discovery::close);
    }

    private Discovery of(String... seeds) {
        DiscoverySettings settings =
                new DiscoverySettings(Stream.of(seeds).map(Seed::parse).toList(), Optional.of(dns.address()), access);
        opened.add(new Discovery(settings, deadline, Duration.ofMillis(20)));
        return opened.getLast();
    }

    private static List<String> resolve(Discovery discovery, String seed) {
        return discovery.resolve(seed).toCompletableFuture().join();
    }

    private List<String> resolve(String seed) {
        return resolve(of(seed), seed);
    }

    private void logInWith(Path folder, String password) throws IOException {
        Path file = Files.writeString(folder.resolve("password"), password + "\r\n");
        access = new EtcdAccess(Optional.empty(), Optional.empty(), Optional.of(new EtcdAccess.User("ann", file)));
    }

    @Test
    void anAddressStandsForItself() {
        assertThat(resolve("127.0.0.1:3001")).containsExactly("127.0.0.1:3001");
        assertThat(resolve("[::1]:3001")).containsExactly("[::1]:3001");
    }

    @Test
    void aNameIsResolvedAgainToAllOfItsAddresses() {
        String seed = "dns:dotkv.test:3001";
        Discovery discovery = of(seed);
        assertThatThrownBy(() -> resolve(discovery, seed)).hasMessageContaining("the name dotkv.test is not known");

        dns.address("dotkv.test", "127.0.0.2");
        assertThat(resolve(discovery, seed)).containsExactly("127.0.0.2:3001");

        List.of("127.0.0.3", "::1", "0.0.0.0").forEach(address -> dns.address("dotkv.test", address));
        assertThat(resolve(discovery, seed)).containsExactly("127.0.0.2:3001", "127.0.0.3:3001", "[::1]:3001");
    }

    @Test
    void targetsOfServicesAreResolvedByTheSameServerIfItKnowsThem() {
        dns.service("_kv._tcp.test", "a.test", 3001);
        dns.service("_kv._tcp.test", "elsewhere.test", 3002);
        dns.service("_kv._tcp.test", ".", 0);
        dns.address("a.test", "127.0.0.2");

        assertThat(resolve("srv:_kv._tcp.test")).containsExactly("127.0.0.2:3001", "elsewhere.test:3002");
    }

    @Test
    void aNodeIsRegisteredOnceAgainAfterALossAndUntilItStops() {
        Discovery node = of(prefix);
        node.register("a", OWN);
        Until.isTrue("renewals", () -> Collections.frequency(etcd.calls, "lease/keepalive") >= 2);
        assertThat(etcd.calls).containsOnlyOnce("lease/grant", "kv/put");
        assertThat(resolve(node, prefix)).containsExactly(OWN.toString());

        etcd.loseAll();
        Until.isTrue("a new lease", () -> Collections.frequency(etcd.calls, "lease/grant") == 2);
        Until.isTrue("a new registration", () -> etcd.keys().contains("/dotkv/a"));
        etcd.put("/dotkv/a", "127.0.0.9:1");
        Until.isTrue("its own address", () -> resolve(node, prefix).contains(OWN.toString()));

        node.close();
        Until.isTrue("the revocation", () -> etcd.keys().isEmpty());
    }

    @Test
    void onlyAddressesDirectlyUnderThePrefixCount() {
        etcd.put("/dotkv/a", "a.test:1");
        etcd.put("/dotkv/note", "no address");
        etcd.put("/dotkv/long", "a".repeat(300) + ":1");
        etcd.put("/dotkv/staging/a", "b.test:1");
        etcd.put("/dotkv2/a", "c.test:1");

        assertThat(resolve(prefix)).containsExactly("a.test:1");
    }

    @Test
    void answersAreBounded() {
        IntStream.range(1, 100).forEach(port -> etcd.put("/dotkv/n" + port, "a.test:" + port));
        assertThat(resolve(prefix)).hasSize(Discovery.MAX_ADDRESSES).doesNotHaveDuplicates();

        etcd.garbage = " ".repeat(EtcdGateway.MAX_BYTES) + "{}";
        assertThatThrownBy(() -> resolve(prefix)).hasMessageContaining("" + EtcdGateway.MAX_BYTES);
    }

    @Test
    void whatIsNoAnswerOfEtcdFails() {
        Discovery discovery = of(prefix);
        for (String garbage : List.of("", "<html>", "{\"kvs\":7}", "{\"result\":".repeat(1000))) {
            etcd.garbage = garbage;
            assertThatThrownBy(() -> resolve(discovery, prefix)).hasMessageContaining("not that of etcd");
        }
    }

    @Test
    void theNextEndpointIsTried() {
        String down = "etcd:http://127.0.0.1:" + Ports.free(1) + "/dotkv";
        etcd.put("/dotkv/a", "a.test:1");

        assertThatThrownBy(() -> resolve(down)).hasMessageContaining("no connection");
        assertThat(resolve(of(down, prefix), down)).containsExactly("a.test:1");
    }

    @Test
    void aSilentServiceEndsAtTheDeadlineAndHoldsUpNoOtherSeed() {
        etcd.isSilent = true;
        Discovery patient = of(prefix, "127.0.0.1:1");
        var waiting = patient.resolve(prefix);
        assertThat(resolve(patient, "127.0.0.1:1")).hasSize(1);

        deadline = Duration.ofMillis(20);
        assertThatThrownBy(() -> resolve(prefix)).hasMessageContaining("took more than 20 ms");
        patient.close();
        assertThat(waiting).failsWithin(Duration.ofMinutes(1));
    }

    @Test
    void aUserLogsInAgainWhenItsTokenIsRefused(@TempDir Path folder) throws IOException {
        logInWith(folder, "open sesame");
        etcd.put("/dotkv/a", "a.test:1");
        Discovery discovery = of(prefix);
        assertThat(resolve(discovery, prefix)).as("before etcd has users").hasSize(1);

        etcd.password = "open sesame";
        assertThat(resolve(discovery, prefix)).hasSize(1);
        etcd.token = "second.2";
        assertThat(resolve(discovery, prefix)).hasSize(1);
    }

    @Test
    void aFailureIsOneLineWithoutThePassword(@TempDir Path folder) throws IOException {
        logInWith(folder, "wrong \"sesame\"");
        etcd.password = "right";

        assertThatThrownBy(() -> resolve(prefix))
                .hasMessageContaining("status 401, denied")
                .hasMessageNotContainingAny("sesame", "\n");
    }
}
