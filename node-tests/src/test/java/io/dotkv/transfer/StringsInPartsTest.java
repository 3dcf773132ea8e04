package io.dotkv.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.cli.CommandTest;
import io.dotkv.commands.Reply;
import io.dotkv.launcher.RespClient;
import io.dotkv.launcher.Run;
import io.dotkv.launcher.node.SharedNode;
import io.dotkv.redis.ValkeyServer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The tools carry a string of more than 16 MiB whole, or say that they cannot. */
@ExtendWith(SharedNode.class)
final class StringsInPartsTest extends CommandTest {
    private static final int MIB = 1 << 20;
    private static final long EXPIRY = 4_000_000_000L;

    private final byte[] expected = new byte[17 * MIB + 1];

    @AutoClose
    private RespClient node;

    @TempDir
    private Path folder;

    @Override
    public String endpoints() {
        return SharedNode.endpoint().toString();
    }

    @BeforeEach
    void connect() {
        node = SharedNode.redis();
    }

    /** The pattern crosses the borders of parts, where LZF copies from the part before. The last part is a zero. */
    private void fill(RespClient server) {
        byte[] pattern = "pattern".repeat(100).getBytes(StandardCharsets.UTF_8);
        server.call("SETBIT", "bits", 8L * expected.length - 1, 0);
        for (int at : new int[] {MIB - 300, 9 * MIB}) {
            server.call("SETRANGE", "bits", at, pattern);
            System.arraycopy(pattern, 0, expected, at, pattern.length);
        }
        server.call("EXPIREAT", "bits", EXPIRY);
    }

    private void assertWhole(RespClient server) {
        server.send("GET", "bits");
        assertThat(Arrays.mismatch(((Reply.Bulk) server.reply()).bytes().array(), expected))
                .isEqualTo(-1);
        assertThat((Long) server.call("EXPIRETIME", "bits")).isBetween(EXPIRY - 10, EXPIRY + 10);
    }

    private static String urlOf(RespClient server) {
        return "redis://127.0.0.1:" + server.socket().getPort();
    }

    @ParameterizedTest
    @ValueSource(strings = {"dump", "dump --local"})
    void aDumpHoldsThePartsThatAreNotZerosAndTheOtherTypes(String dump) throws IOException {
        fill(node);
        expect(0, "update bits flag enable");
        String lines = expect(0, dump).out();
        node.call("SETBIT", "bits", 8L * 20 * MIB, 1);

        expect(0, "load " + Files.writeString(folder.resolve("dump"), lines));

        assertWhole(node);
        assertThat(lines.lines().count()).isEqualTo(5);
        assertThat(expect(0, "scan").out()).contains("too long to list, flag");
    }

    @Test
    void aPartDoesNotPassForAValue() throws IOException {
        fill(node);
        Path file = Files.writeString(folder.resolve("dump"), "{\"key\":\"k\",\"offset\":5,\"stringPart\":\"AA==\"}\n");

        assertThat(expect(6, "dump --format csv").err()).contains("bits was skipped: its string has more than 16 MiB");
        assertThat(run("load " + file).err()).contains("The beginning of the string was not written");
        assertThat(run("load --strict " + file).err()).contains("too long for a strict key");
        assertThat(node.call("EXISTS", "k")).isEqualTo(0L);
    }

    @Test
    void anRdbDumpIsLoadedByValkeyAndImported() throws IOException {
        fill(node);
        Path file = Files.write(
                folder.resolve("dump.rdb"),
                expect(0, "dump --format rdb --database 0").bytes().toByteArray());
        node.call("SET", "bits", "other");

        expect(0, "import " + file);

        assertWhole(node);
        try (ValkeyServer server = ValkeyServer.start(folder);
                RespClient valkey = server.client()) {
            assertWhole(valkey);
        }
    }

    @Test
    void anImportCopiesItFromAServerAndFromACompressedFile() throws IOException {
        try (ValkeyServer server = ValkeyServer.start(folder);
                RespClient valkey = server.client()) {
            fill(valkey);
            valkey.call("SETBIT", "least", 8L * 16 * MIB, 1);
            valkey.call("SAVE");
            for (String source :
                    List.of(urlOf(valkey), folder.resolve("dump.rdb").toString())) {
                node.call("DEL", "bits", "least");
                node.call("SADD", "bits", "other");

                expect(0, "import " + source);

                assertWhole(node);
                assertThat(node.call("BITPOS", "least", 1)).isEqualTo(8L * 16 * MIB);
                assertThat(expect(6, "import --strict -ojson " + source).out()).contains("\"TOO_LARGE\":2");
                assertThat(Run.of("precheck", source, "-ojson").out())
                        .contains("is a string of 17")
                        .doesNotContain("no node takes");
            }
        }
    }

    @Test
    void aComparisonRepairsItInBothDirections() throws IOException {
        try (ValkeyServer server = ValkeyServer.start(folder);
                RespClient valkey = server.client()) {
            fill(valkey);
            repair(valkey, node);
            for (long mib : new long[] {5, 18}) {
                valkey.call("SETBIT", "bits", 8 * mib * MIB, 1);
                repair(node, valkey);
            }
        }
    }

    private void repair(RespClient source, RespClient target) {
        Run run = Run.of("compare", urlOf(source), urlOf(target), "--match=bits", "--repair");
        assertThat(run.exitCode()).as(run.err()).isZero();
        assertWhole(target);
    }
}
