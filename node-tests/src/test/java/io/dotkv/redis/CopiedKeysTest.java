package io.dotkv.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.cli.CommandTest;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.ports.RandomSource;
import io.dotkv.kernel.ports.SeededRandom;
import io.dotkv.kernel.testkit.Seeds;
import io.dotkv.kernel.testkit.Soak;
import io.dotkv.launcher.RespClient;
import io.dotkv.launcher.node.SharedNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each way to copy a key keeps {@linkplain ObservedKey all that a client can observe} of it. */
@ExtendWith(SharedNode.class)
final class CopiedKeysTest extends CommandTest {

    private static final int STRICT = 1;
    private static final int OTHER = 2;
    private static final int SEEDS = Soak.size(1, 10);

    /** An import and the strict database count an expiry from the present, so it moves by the time of the write. */
    private static final long DRIFT_MILLIS = 600_000;

    /** The name of a copy is that of the original, and this. */
    private static final String COPY = "copy";

    private record Copies(String way, long driftMillis, List<ObservedKey> keys) {}

    private final List<Copies> copies = new ArrayList<>();
    private List<String> names = List.of();

    @AutoClose
    private RespClient dotkv;

    @TempDir
    private Path folder = Path.of("");

    @Override
    public String endpoints() {
        return SharedNode.endpoint().toString();
    }

    @BeforeEach
    void connect() {
        dotkv = SharedNode.redis();
        dotkv.call("HELLO", 3);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, STRICT})
    void commandsAndToolsKeepEverything(int source) {
        Seeds.run(SEEDS, random -> {
            fill(dotkv, source, new SeededRandom(random.nextLong() + source));
            copyByCommands(source);
            String url = "redis://127.0.0.1:" + dotkv.socket().getPort() + "/" + source;
            expect(0, "import --database " + OTHER + " " + url, "--match", RandomKeys.PREFIX + "*");
            take("import", DRIFT_MILLIS, dotkv, OTHER, "");
            saveAndBringBack(source);
        });
    }

    private void copyByCommands(int source) {
        long drift = source == STRICT ? DRIFT_MILLIS : 0;
        dumpAndRestore(dotkv, source, dotkv, OTHER);
        take("DUMP and RESTORE", drift, dotkv, OTHER, "");
        dotkv.call("SELECT", source);
        for (String name : names) {
            assertThat(dotkv.call("COPY", name, name + "between")).isEqualTo(1L);
            assertThat(dotkv.call("RENAME", name + "between", name + COPY)).isEqualTo("OK");
        }
        take("COPY and RENAME", drift, dotkv, source, COPY);
        for (String name : names) {
            dotkv.call("SELECT", source);
            assertThat(dotkv.call("COPY", name, name, "DB", OTHER)).isEqualTo(1L);
            dotkv.call("SELECT", OTHER);
            assertThat(dotkv.call("MOVE", name, STRICT - source)).isEqualTo(1L);
        }
        take("COPY and MOVE to other databases", DRIFT_MILLIS, dotkv, STRICT - source, "");
    }

    private void saveAndBringBack(int source) throws IOException {
        long drift = source == STRICT ? DRIFT_MILLIS : 0;
        String strict = source == STRICT ? " --strict" : "";
        Path backup = Files.createTempDirectory(folder, "backup");
        expect(0, "backup create " + backup);
        Path dump = Files.writeString(
                folder.resolve("dump"),
                expect(0, "dump" + strict, "--prefix", RandomKeys.PREFIX).out());
        List<ObservedKey> originals = observeAndDelete(dotkv, source, "");

        expect(0, "load" + strict + " " + dump);
        take("dump and load", drift, dotkv, source, "");
        expect(0, "restore --mode missing " + backup, "--prefix", RandomKeys.PREFIX);
        take("backup and restore", drift, dotkv, source, "");
        assertAllAreCopiesOf(originals);
    }

    @Test
    void keysMoveWholeToAndFromValkey() throws IOException {
        try (ValkeyServer server = ValkeyServer.start(folder);
                RespClient valkey = server.client()) {
            valkey.call("HELLO", 3);
            Seeds.run(SEEDS, random -> {
                fill(dotkv, 0, random);
                dumpAndRestore(dotkv, 0, valkey, 0);
                take("RESTORE by Valkey", 0, valkey, 0, "");
                assertAllAreCopiesOf(observeAndDelete(dotkv, 0, ""));

                fill(valkey, 0, random);
                dumpAndRestore(valkey, 0, dotkv, 0);
                dumpAndRestore(dotkv, 0, valkey, OTHER);
                take("DUMP by Valkey", 0, dotkv, 0, "");
                take("the way back to Valkey", 0, valkey, OTHER, "");
                String url = "redis://127.0.0.1:" + valkey.socket().getPort();
                expect(0, "import " + url);
                take("import", DRIFT_MILLIS, dotkv, 0, "");
                expect(0, "import --strict " + url);
                take("import --strict", DRIFT_MILLIS, dotkv, STRICT, "");
                assertAllAreCopiesOf(observeAndDelete(valkey, 0, ""));
            });
        }
    }

    private void fill(RespClient client, int database, RandomSource random) {
        client.call("SELECT", database);
        names = RandomKeys.fill(client, random);
    }

    private void dumpAndRestore(RespClient from, int source, RespClient to, int target) {
        for (String name : names) {
            from.call("SELECT", source);
            long expiresMillis = Math.max(0, Long.parseLong(from.text("PEXPIRETIME", name)));
            from.send("DUMP", name);
            Reply.Bulk payload = (Reply.Bulk) from.reply();
            to.call("SELECT", target);
            assertThat(to.text("RESTORE", name, expiresMillis, payload.bytes(), "ABSTTL"))
                    .as(name)
                    .isEqualTo("OK");
        }
    }

    private void take(String way, long driftMillis, RespClient client, int database, String suffix) {
        copies.add(new Copies(way, driftMillis, observeAndDelete(client, database, suffix)));
    }

    private List<ObservedKey> observeAndDelete(RespClient client, int database, String suffix) {
        client.call("SELECT", database);
        List<ObservedKey> keys = new ArrayList<>();
        for (String name : names) {
            keys.add(new ObservedKey(client, name + suffix));
            client.call("DEL", name + suffix);
        }
        return keys;
    }

    private void assertAllAreCopiesOf(List<ObservedKey> originals) {
        for (Copies each : copies) {
            for (int at = 0; at < originals.size(); at++) {
                each.keys.get(at).assertIsCopyOf(originals.get(at), each.way, each.driftMillis);
            }
        }
        copies.clear();
    }
}
