package io.dotkv.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.cli.api.Connection;
import io.dotkv.cli.api.ExitCode;
import io.dotkv.client.DotKv;
import io.dotkv.client.call.Credentials;
import io.dotkv.client.call.DotKvException;
import io.dotkv.client.call.Endpoint;
import io.dotkv.launcher.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cluster of three changes from plaintext to TLS and users, and then replaces its certificates, all under load. */
@Tag("acceptance")
@Tag("soak")
final class SecuredClusterTest {
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    @TempDir
    Path folder;

    @AutoClose
    private final RunningCluster cluster = new RunningCluster("--partitions", "16");

    private final AtomicInteger written = new AtomicInteger();
    private final Queue<DotKvException> failures = new ConcurrentLinkedQueue<>();

    @Test
    void securityIsEnabledAndCertificatesAreRotatedWithoutAStop() throws Exception {
        try (TestCredentials files = new TestCredentials(folder)) {
            String asNode = " -t 30s --certs ~/n1 -e " + cluster.node(1).endpoint();
            underLoad(Credentials.NONE, () -> restartWithCertificates(files, asNode));
            assertThat(files.run(0, "cluster status" + asNode).out())
                    .contains("INSECURE: everybody who reaches n1, n2, n3");
            files.run(6, "user create stranger -e " + cluster.node(1).endpoint());
            files.run(0, "user create app" + asNode);
            files.run(0, "role grant app read-write app/" + asNode);
            String token = files.run(0, "token create app" + asNode).out().strip();
            int duringRestarts = failures.size();
            underLoad(files.credentials("ca", token), () -> {
                files.run(0, "security enable" + asNode);
                Calls.await(
                        PATIENCE,
                        "plaintext is refused",
                        () -> cluster.nodes().stream().noneMatch(RunningNode::serves));
            });
            System.out.println("enabled: " + written + " writes, " + (failures.size() - duringRestarts) + " retried");
            assertThat(failures)
                    .allMatch(failure -> Set.of(ExitCode.UNAVAILABLE, ExitCode.UNKNOWN_OUTCOME)
                            .contains(ExitCode.of(failure)));

            // It still has --insecure among its options.
            cluster.node(3).kill();
            cluster.node(3).startWith(files.words("--insecure --certs ~/n3"));
            Calls.await(PATIENCE, "n3 is back", () -> {
                assertThat(cluster.node(3).serves()).isFalse();
                return cluster.nodes().stream()
                        .allMatch(node -> Run.of(files.words("put k v -c all --certs ~/n1 -e " + node.endpoint()))
                                        .exitCode()
                                == 0);
            });
            failures.clear();
            String connected = files.serial("n3");
            underLoad(files.credentials("ca", token), () -> rotate(files, asNode));
            assertThat(failures).isEmpty();
            assertThat(files.run(0, "count --prefix app/ -o raw" + asNode).out().strip())
                    .isEqualTo(written.toString());

            long before = System.nanoTime();
            files.run(0, "role revoke app read-write app/" + asNode);
            Files.writeString(folder.resolve("token"), token);
            Calls.await(
                    PATIENCE,
                    "the role is gone",
                    () -> cluster.nodes().stream()
                            .allMatch(node -> Run.of(files.words(
                                            "get app/0 --certs ~/next --token-file ~/token -e " + node.endpoint()))
                                    .err()
                                    .contains("lacks the role")));
            System.out.println(
                    "rotated: " + written + " writes; revoked in " + (System.nanoTime() - before) / 1_000_000 + " ms");

            // The open connections of n3 have its former certificate. It comes back with the new one.
            files.run(0, "cert revoke " + connected + asNode);
            Calls.await(
                    PATIENCE,
                    "n3 takes writes",
                    () -> Run.of(files.words("put k v -c all" + asNode)).exitCode() == 0);
            files.run(2, "cert revoke " + files.serial("n3") + asNode);
            files.run(0, "cert revoke --force " + files.serial("n3") + asNode);
            Calls.await(
                    PATIENCE,
                    "n3 gets no writes",
                    () -> Run.of(files.words("put k v -c all" + asNode)).exitCode() == 4);
        }
    }

    private void restartWithCertificates(TestCredentials files, String asNode) {
        for (RunningNode node : cluster.nodes()) {
            files.node(node.name());
            node.stop();
            node.startWith(files.words("--insecure --certs ~/" + node.name()));
            node.awaitServing();
            Calls.await(PATIENCE, "all are alive", cluster::allSeeAllAlive);
            if (node.name().equals("n1")) {
                assertThat(files.run(6, "security enable" + asNode).err()).contains("n2, n3");
            }
        }
    }

    /** To another authority: all trust both, and then each gets a new certificate. */
    private void rotate(TestCredentials files, String asNode) throws IOException {
        files.run(0, "cert create-ca ~/next --cluster test");
        for (RunningNode node : cluster.nodes()) {
            Files.write(
                    folder.resolve(node.name() + "/ca.crt"),
                    Files.readAllBytes(folder.resolve("next/ca.crt")),
                    StandardOpenOption.APPEND);
        }
        Files.writeString(folder.resolve("n2/tls.key"), "damaged");
        Calls.await(
                PATIENCE,
                "the damage is noticed",
                () -> cluster.node(2).logLines().toString().contains("keeps its former certificates"));
        for (RunningNode node : cluster.nodes().reversed()) {
            files.run(
                    0,
                    "cert create-node " + node.name() + " --days 20 --ca ~/next --host localhost --out ~/"
                            + node.name());
            String serial = files.serial(node.name());
            Calls.await(
                    PATIENCE,
                    "it is reloaded",
                    () -> files.run(0, "security status" + asNode).out().contains(serial));
        }
        assertThat(files.run(0, "cluster status" + asNode).out())
                .contains("expire within 30 days on n1, n2, n3")
                .doesNotContain("INSECURE");
    }

    private interface Steps {
        void run() throws IOException;
    }

    /** Writes through all nodes in turn, before, during and after the steps. */
    private void underLoad(Credentials credentials, Steps steps) throws Exception {
        AtomicBoolean isOver = new AtomicBoolean();
        List<DotKv> clients = cluster.nodes().stream()
                .map(node -> Connection.to(
                                List.of(Endpoint.parse(node.endpoint())), Duration.ofSeconds(20), credentials)
                        .build())
                .toList();
        Thread writer = Thread.ofPlatform().start(() -> {
            for (int turn = 0; !isOver.get(); turn++) {
                try {
                    clients.get(turn % 3).keys().put("app/" + written, "v");
                    written.incrementAndGet();
                } catch (DotKvException failure) {
                    failures.add(failure);
                }
                LockSupport.parkNanos(5_000_000);
            }
        });
        try {
            awaitWrites();
            steps.run();
            awaitWrites();
        } finally {
            isOver.set(true);
            writer.join();
            clients.forEach(DotKv::close);
        }
    }

    private void awaitWrites() {
        int goal = written.get() + 50;
        Calls.await(PATIENCE, "writes go on", () -> written.get() > goal);
    }
}
