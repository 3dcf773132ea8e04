package io.dotkv.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.dotkv.launcher.Run;
import io.dotkv.proto.replication.v1.Consistency;
import io.dotkv.proto.replication.v1.ScanRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The drill for a lost cluster. Backups, the restore and nodes are killed on the way. The new cluster has the same node
 * names, one more node and other partitions.
 */
@Tag("acceptance")
@Tag("drill")
@Tag("soak")
@Order(1)
final class RestoreDrillTest {
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final int BULK_KEYS = 500;

    private final Path folder;
    private final Path backups;
    private String endpoints = "";
    private String dump = "";
    private long token;

    RestoreDrillTest(@TempDir Path folder) {
        this.folder = folder;
        this.backups = folder.resolve("backups");
    }

    @Test
    void aNewClusterHasWhatTheLostOneHadAcknowledged() throws IOException {
        try (RunningCluster lost = new RunningCluster("--partitions", "16", "--retain", "t/=1h")) {
            use(lost);
            fill(lost.node(1), lost.node(2));
            backUpFully(lost);
            backUpChanges(lost);
            restoreBesideLivingData();
            replaceAnIncompleteBackupWhoseParentsAreDeleted();
            ok("next t/ids --count 1000");
            token = lock();
        }
        try (RunningCluster fresh = new RunningCluster(4, RunningNode::start, "--partitions", "8")) {
            use(fresh);
            refuseDamage();
            restoreWithKills(fresh);
            checkStrictKeys();
            keepNewerData(fresh);
            assertThat(run(6, "backup create --incremental " + backups).err()).contains("is of cluster");
        }
    }

    private void fill(RunningNode one, RunningNode other) throws IOException {
        Path lines = Files.write(
                folder.resolve("lines"),
                IntStream.range(0, BULK_KEYS)
                        .mapToObj(key -> "bulk/" + key + "\t"
                                + String.format(Locale.ROOT, "%08d", key).repeat(1000))
                        .toList());
        ok("load " + lines);
        String context = Calls.put(one, "t/siblings", "first").getContext();
        for (RunningNode node : List.of(one, other)) {
            Calls.put(node, "t/siblings", node.name(), context, Consistency.ALL);
            Calls.update(node, """
        key: 't/all' counter { add: 21 } set { add: 'a' add: 'b' } remove_wins_set { add: 'c' remove: 'd' }
        flag { enable: true } disable_wins_flag { disable: true } last_write { value: 'w' } consistency: ALL
        map { fields { key: 'f' value { counter { add: -3 } register { value: 'r' } } } }
        """);
        }
        for (int first = 0; first < 600; first += 200) {
            Calls.update(
                    one,
                    IntStream.range(first, first + 200)
                            .mapToObj(element -> "add: 'e" + element + "'")
                            .collect(Collectors.joining(" ", "key: 't/large' set { ", "}")));
        }
        Calls.update(one, "raw_key: '\\377\\377' counter { add: 1 }");
        Stream.of(
                        "put t/ttl v --ttl 9h",
                        "update t/all set add e --ttl 8h",
                        "put t/expired v --ttl 1ms",
                        "put t/deleted v",
                        "strict put t/{g}a 1",
                        "strict put t/{g}b 2 --ttl 7h",
                        "strict put t/gone 3",
                        "next t/ids --count 10",
                        "watch t/ttl --group readers --once")
                .forEach(this::ok);
    }

    private void backUpFully(RunningCluster cluster) throws IOException {
        Path first = backups.resolve("backup-000001");
        Process backup = start("backup create " + backups);
        Calls.await(PATIENCE, "a partition is done", () -> Files.exists(first.resolve("progress/0.json")));
        kill(backup);
        FileTime written = Files.getLastModifiedTime(first.resolve("00000.rows.gz"));
        assertThat(run(6, "restore " + backups).err()).contains("no complete backup");

        CompletableFuture<String> resumed =
                CompletableFuture.supplyAsync(() -> ok("backup create --resume --rate-mib 2 " + backups));
        Calls.await(PATIENCE, "it goes on", () -> Files.exists(first.resolve("00007.rows.gz")));
        cluster.node(1).kill();
        assertThat(resumed.join()).contains("full");
        assertThat(Files.getLastModifiedTime(first.resolve("00000.rows.gz"))).isEqualTo(written);
    }

    /** The first node misses these writes, and then takes the calls of the backup. */
    private void backUpChanges(RunningCluster cluster) {
        Stream.of(
                        "delete t/deleted",
                        "put bulk/7 changed",
                        "put t/new v",
                        "update t/all set remove a",
                        "strict delete t/gone",
                        "strict put t/{g}a 4")
                .forEach(this::ok);
        dump = ok("dump");
        assertThat(dump)
                .contains("\"42\"", "\"n1\"", "\"n2\"", "expiresAt", "e599", "rawKey")
                .doesNotContain("t/deleted");
        cluster.node(1).start().awaitServing();
        JsonObject changes = JsonParser.parseString(ok("backup create --incremental -o json " + backups))
                .getAsJsonObject();
        assertThat(changes.get("stored").getAsInt()).isBetween(5, 10);
        assertThat(changes.get("deleted").getAsInt()).isPositive();
        assertThat(Run.of("backup", "verify", "-o", "raw", backups.toString()).out())
                .isEqualTo("1\n2\n");
    }

    private void restoreBesideLivingData() throws IOException {
        assertThat(run(6, "restore --backup 1 " + backups).err()).contains("is of this cluster");
        Path tar = folder.resolve("all.tar");
        // A file cannot be written, as on a full disk.
        Path obstacle = Files.createDirectories(folder.resolve("all.tar.new/obstacle"));
        assertThat(run(7, "backup create " + tar).err()).contains(tar + " is incomplete", "--resume");
        Files.delete(obstacle);
        ok("backup create --resume " + tar);
        ok("restore --prefix t/ --into copy/ " + tar);
        assertThat(ok("dump --prefix copy/")).isEqualTo(ok("dump --prefix t/").replace("\"t/", "\"copy/"));
        assertThat(ok("strict get copy/{g}a -o raw")).isEqualTo("4");
        assertThat(ok("restore --backup 1 --prefix t/del --mode missing -o raw " + backups))
                .isEqualTo("1");
        ok("get t/deleted");
        assertThat(run(5, "restore --prefix t/new --into= --mode missing " + tar)
                        .err())
                .contains("stops here again");
    }

    private void replaceAnIncompleteBackupWhoseParentsAreDeleted() throws IOException {
        Path stale = Files.createDirectories(folder.resolve("pruned/backup-000003/progress"));
        assertThat(ok("backup create --incremental " + folder.resolve("pruned")))
                .contains("full");
        assertThat(stale).doesNotExist();
    }

    private void refuseDamage() throws IOException {
        for (String name : List.of("backup-000001/00015.rows.gz", "backup-000002/manifest.json")) {
            byte[] intact = Files.readAllBytes(backups.resolve(name));
            byte[] damaged = intact.clone();
            damaged[damaged.length / 2] ^= 1;
            Files.write(backups.resolve(name), damaged);
            assertThat(Run.of("backup", "verify", backups.toString()).exitCode())
                    .isEqualTo(6);
            assertThat(run(6, "restore " + backups).err()).contains(name);
            Files.write(backups.resolve(name), intact);
        }
        Files.move(backups.resolve("backup-000001"), folder.resolve("away"));
        assertThat(run(6, "restore " + backups).err()).contains("lacks the backup that it continues");
        Files.move(folder.resolve("away"), backups.resolve("backup-000001"));
        assertThat(count()).isZero();
    }

    private void restoreWithKills(RunningCluster cluster) {
        Process restore = start("restore " + backups);
        ScanRequest any = ScanRequest.newBuilder().setPageSize(1).build();
        Calls.await(
                PATIENCE,
                "a key is restored",
                () -> cluster.node(1).replication().scan(any).getEntriesCount() > 0);
        cluster.node(2).kill();
        kill(restore);
        assertThat(count()).isLessThan(BULK_KEYS);
        cluster.node(2).start();
        ok("restore " + backups);
        assertThat(ok("dump --consistency all").lines())
                .containsExactlyElementsOf(dump.lines().toList());
    }

    private void checkStrictKeys() {
        assertThat(ok("strict get t/{g}a -o raw")).isEqualTo("4");
        assertThat(ok("strict get t/{g}b")).contains("expires");
        run(1, "strict get t/gone");
        assertThat(ok("next t/ids")).isEqualTo("1000011");
        long first = lock();
        assertThat(first).isGreaterThan(token);
        assertThat(lock()).isGreaterThan(first);
        assertThat(ok("watch t/ttl --group readers --once")).contains("t/ttl");
    }

    private void keepNewerData(RunningCluster cluster) {
        Stream.of("delete t/new", "update t/all counter add 1", "strict put t/{g}a 5", "strict delete t/{g}b")
                .forEach(this::ok);
        assertThat(ok("restore -o raw " + backups)).isEqualTo("0");
        assertThat(run(6, "restore --prefix t/ " + backups).err()).contains("another restore");
        run(1, "get t/new");
        assertThat(ok("restore --prefix t/ --mode missing -o raw " + backups)).isEqualTo("2");
        assertThat(Calls.read(cluster.node(4), "t/all", Consistency.ALL)
                        .getCounter()
                        .getValue())
                .isEqualTo(43);
        assertThat(ok("strict get t/{g}a -o raw")).isEqualTo("5");
        assertThat(ok("restore --prefix t/ --mode overwrite -o raw " + backups)).isEqualTo("2");
        assertThat(ok("restore --prefix t/ --mode overwrite -o raw " + backups)).isEqualTo("0");
        assertThat(ok("dump").lines()).containsExactlyElementsOf(dump.lines().toList());
        assertThat(ok("next t/ids")).isEqualTo("1000012");
    }

    /** Takes a lock and gives it back; its token. */
    private long lock() {
        Path file = folder.resolve("token");
        assertThat(Run.of(
                                "lock",
                                "job",
                                "-e",
                                endpoints,
                                "-t",
                                "30s",
                                "--",
                                "sh",
                                "-c",
                                "printf $DOTKV_LOCK_TOKEN >" + file)
                        .exitCode())
                .isZero();
        return Long.parseLong(Program.tail(file));
    }

    private int count() {
        return Integer.parseInt(ok("count -o raw"));
    }

    private void use(RunningCluster cluster) {
        endpoints = cluster.nodes().stream().map(RunningNode::endpoint).collect(Collectors.joining(","));
    }

    /** At this rate the command needs four seconds. */
    private Process start(String line) {
        return Program.start(folder.resolve("command.log"), arguments(line + " --rate-mib 1"));
    }

    private static void kill(Process command) {
        assertThat(Program.waitFor(command.destroyForcibly())).isEqualTo(128 + 9);
    }

    private String[] arguments(String line) {
        return (line + " -t 30s -e " + endpoints).split(" ", -1);
    }

    private Run run(int exitCode, String line) {
        Run run = Run.of(arguments(line));
        assertThat(run.exitCode()).as("%s: %s", line, run.err()).isEqualTo(exitCode);
        return run;
    }

    private String ok(String line) {
        return run(0, line).out().strip();
    }
}
