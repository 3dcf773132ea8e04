package io.dotkv.transfer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dotkv.cli.CommandTest;
import io.dotkv.client.DotKv;
import io.dotkv.client.data.DataType;
import io.dotkv.client.feeds.WatchOptions;
import io.dotkv.client.keys.DeleteOptions;
import io.dotkv.client.keys.GetResult;
import io.dotkv.client.keys.Scan;
import io.dotkv.commands.Reply;
import io.dotkv.launcher.RespClient;
import io.dotkv.launcher.node.SharedNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A string that commands have put into pages is whole for all that read, copy or move it. */
@ExtendWith(SharedNode.class)
final class LongStringsTest extends CommandTest {
    private static final int MIB = 1 << 20;

    @AutoClose
    private RespClient redis;

    @AutoClose
    private DotKv db;

    @TempDir
    private Path folder = Path.of("");

    @Override
    public String endpoints() {
        return SharedNode.endpoint().toString();
    }

    @BeforeEach
    void connect() {
        redis = SharedNode.redis();
        db = DotKv.connect(endpoints()).withTimeout(Duration.ofMinutes(1));
    }

    /** Sets a bit in the first, a middle and the last byte, and returns the string. */
    private String bitmap(String key, int length) {
        char[] text = new char[length];
        for (int at : new int[] {length - 1, 0, length / 2}) {
            assertThat(redis.call("SETBIT", key, 8L * at + 1, 1)).isEqualTo(0L);
            text[at] = '@';
        }
        return new String(text);
    }

    /** A failure does not print megabytes. */
    private static void assertOnly(List<String> values, String expected) {
        assertThat(values.equals(List.of(expected)))
                .as("one value of %d bytes", expected.length())
                .isTrue();
    }

    private void assertHolds(String key, String expected) {
        assertOnly(List.of(redis.text("GET", key)), expected);
    }

    @ParameterizedTest
    @ValueSource(ints = {100, 20 << 10, MIB})
    void grpcSeesAPlainValue(int length) {
        String expected = bitmap("bits", length);
        redis.call("SET", "other", "v");
        redis.call("EXPIREAT", "bits", 4_000_000_000L);

        GetResult<String> read = db.keys().get("bits");
        assertOnly(read.values(), expected);
        assertThat(read.types()).isEmpty();
        assertThat(read.stored().getFirst().expiresAt()).contains(Instant.ofEpochSecond(4_000_000_000L));
        assertOnly(db.keys().getMany(List.of("bits")).getFirst().get().values(), expected);
        assertOnly(db.types().read("bits").content().register(), expected);
        assertOnly(db.types().readPage("bits", Optional.empty()).content().register(), expected);
        assertOnly(db.keys().page(Scan.prefix("")).items().getFirst().values(), expected);
        assertOnly(
                db.keys()
                        .contentPage(Scan.prefix(""))
                        .items()
                        .getFirst()
                        .content()
                        .register(),
                expected);
        assertOnly(
                db.feeds()
                        .watch(WatchOptions.key("bits").fromBeginning().untilCaughtUp())
                        .changes()
                        .flatMap(change -> change.content().register().stream())
                        .toList(),
                expected);
        assertThat(redis.call("SCAN", 0, "TYPE", "string")).isEqualTo(List.of("0", List.of("bits", "other")));

        db.keys().put("bits", "put", read.context());
        assertThat(db.keys().get("bits").values()).containsExactly("put");
        assertThat(redis.call("GET", "bits")).isEqualTo("put");
    }

    @ParameterizedTest
    @ValueSource(ints = {100, 20 << 10})
    void aPutKeepsAChangeThatItsContextHasNotSeenAndADeleteLeavesNoBit(int length) {
        String expected = bitmap("bits", length);
        GetResult<String> stale = db.keys().get("bits");
        redis.call("SETBIT", "bits", 2, 1);

        db.keys().put("bits", "put", stale.context());
        GetResult<String> both = db.keys().get("bits");
        assertThat(both.values()).containsExactly("put", "`" + expected.substring(1));

        db.keys().delete("bits", DeleteOptions.DEFAULT.withContext(both.context()));
        assertThat(redis.call("EXISTS", "bits")).isEqualTo(0L);
        assertThat(SharedNode.keys()).isEmpty();
        redis.call("SETBIT", "bits", 8L * length + 9_000, 1);
        assertThat(redis.call("BITCOUNT", "bits")).isEqualTo(1L);
    }

    @Test
    void commandsCopyAndMove16MiB() {
        String expected = bitmap("bits", 16 * MIB);

        assertThat(redis.call("BITOP", "OR", "or", "bits", "none")).isEqualTo(16L * MIB);
        assertThat(redis.text("RENAME", "or", "renamed")).isEqualTo("OK");
        redis.send("DUMP", "renamed");
        byte[] payload = ((Reply.Bulk) redis.reply()).bytes().array();
        assertThat(redis.text("RESTORE", "restored", 0, payload)).isEqualTo("OK");
        assertThat(redis.text("MOVE", "restored", 1)).contains("exceeds maximum allowed size (1048576 bytes)");
        assertThat(redis.call("MOVE", "restored", 2)).isEqualTo(1L);

        assertOnly(db.keys().get("renamed").values(), expected);
        assertThat(db.feeds()
                        .watch(WatchOptions.key("bits").fromBeginning().untilCaughtUp())
                        .changes())
                .map(change -> change.content().large())
                .containsExactly(Set.of(DataType.REGISTER));
        assertThat(redis.call("KEYS", "*")).isEqualTo(List.of("bits", "renamed"));
        redis.call("SELECT", 2);
        assertHolds("restored", expected);
    }

    @Test
    void grpcAndBackupsSeeALongValueOfSetWhichGrpcCannotPut() {
        String value = "0123456".repeat(MIB / 3);
        assertThat(redis.text("SET", "k/page", value)).isEqualTo("OK");
        expect(0, "backup create " + folder);
        expect(0, "restore --prefix k/ --into copy/ --mode missing " + folder);

        assertOnly(db.keys().get("k/page").values(), value);
        assertHolds("copy/page", value);
        assertThat(folder.resolve("backup-000001/manifest.json")).content().startsWith("{\"format\":5");
        assertThatThrownBy(() -> db.keys().put("k/page", value)).hasMessageContaining("1048576");
    }

    @Test
    void aStringBeyond16MiBIsNoValueForGrpcButBackupsHoldIt() {
        long last = (1L << 32) - 1;
        redis.call("SETBIT", "k/filter", last, 1);
        expect(0, "backup create " + folder);
        redis.call("SETBIT", "k/filter", last / 2, 1);
        expect(0, "backup create --incremental " + folder);
        expect(0, "restore --prefix k/ --into copy/ --mode missing " + folder);

        assertThat(redis.call("BITFIELD_RO", "copy/filter", "GET", "u2", last - 1, "GET", "u2", last / 2))
                .isEqualTo(List.of(1L, 2L));
        assertThat(folder.resolve("backup-000001/manifest.json")).content().startsWith("{\"format\":5");
        assertThatThrownBy(() -> db.keys().get("k/filter")).hasMessageContaining("536870912 bytes");
        assertThatThrownBy(() -> db.types().read("k/filter")).hasMessageContaining("GETRANGE");
        assertThat(db.feeds()
                        .watch(WatchOptions.key("k/filter").fromBeginning().untilCaughtUp())
                        .changes())
                .map(change -> change.content().large())
                .containsExactly(Set.of(DataType.REGISTER));
        db.keys().put("k/filter", "put");
        assertHolds("k/filter", "put");
    }

    @Test
    void aBackupHoldsALongMemberOfASortedSet() {
        String job = "j".repeat(40_000);
        redis.call("ZADD", "k/due", 7, job);
        expect(0, "backup create " + folder);
        expect(0, "restore --prefix k/ --into copy/ --mode missing " + folder);

        assertThat(redis.call("ZRANGE", "copy/due", 0, -1)).isEqualTo(List.of(job));
        assertThat(folder.resolve("backup-000001/manifest.json")).content().startsWith("{\"format\":5");
    }

    @Test
    void aCopyToAVeryLongKeyIsRefused() {
        bitmap("large", 16 * MIB);

        assertThat(redis.text("COPY", "large", "k".repeat(3_000))).contains("use a shorter key");
    }

    @Test
    void aBackupHoldsIt() {
        String small = bitmap("k/small", 100);
        String large = bitmap("k/large", 16 * MIB);
        expect(0, "backup create " + folder);
        redis.call("SETBIT", "k/large", 2, 1);
        expect(0, "backup create --incremental " + folder);
        redis.call("SETBIT", "k/large", 90_000, 1);

        expect(0, "restore --prefix k/ --into copy/ --mode missing " + folder);
        expect(0, "restore --prefix k/ --mode overwrite " + folder);

        for (String prefix : List.of("k/", "copy/")) {
            assertHolds(prefix + "small", small);
            assertHolds(prefix + "large", "`" + large.substring(1));
        }
        assertThat(folder.resolve("backup-000001/manifest.json")).content().startsWith("{\"format\":4");
    }

    @Test
    void aBackupHasAnEarlierFormatWhileEachStringCanBeAPlainValue() {
        String small = bitmap("k/small", 100);
        String large = bitmap("k/large", MIB);
        expect(0, "backup create " + folder);
        redis.call("SETBIT", "k/large", 2, 1);
        expect(0, "backup create --incremental " + folder);
        redis.call("SETBIT", "k/large", 90_000, 1);

        expect(0, "restore --prefix k/ --mode overwrite " + folder);

        assertHolds("k/small", small);
        assertHolds("k/large", "`" + large.substring(1));
        assertThat(folder.resolve("backup-000002/manifest.json")).content().doesNotStartWith("{\"format\":4");
    }

    @ParameterizedTest
    @ValueSource(strings = {"dump", "dump --local"})
    void aDumpHoldsIt(String dump) throws IOException {
        String small = bitmap("small", 100);
        String large = bitmap("large", MIB + 1);
        redis.call("EXPIREAT", "large", 4_000_000_000L);
        Path file = Files.writeString(folder.resolve("dump"), expect(0, dump).out());
        redis.call("SET", "large", "other");
        redis.call("DEL", "small");

        expect(0, "load " + file);

        assertHolds("small", small);
        assertHolds("large", large);
        assertThat(redis.call("EXPIRETIME", "large")).isEqualTo(4_000_000_000L);
    }

    @Test
    void aDumpHoldsLargeElements() throws IOException {
        String large = "e".repeat(3 * MIB);
        redis.call("HSET", "hash", "f", large);
        redis.call("HSET", "expiring", "f", large);
        redis.call("EXPIREAT", "expiring", 4_000_000_000L);
        redis.call("RPUSH", "list", "first", large);
        redis.call("XADD", "stream", "1-1", "f", large);
        Path file = Files.writeString(folder.resolve("dump"), expect(0, "dump").out());
        redis.call("FLUSHDB");

        expect(0, "load " + file);

        assertOnly(List.of(redis.text("HGET", "hash", "f")), large);
        assertOnly(List.of(redis.text("HGET", "expiring", "f")), large);
        assertOnly(List.of(redis.text("LINDEX", "list", 1)), large);
        assertOnly(List.of(redis.text("XRANGE", "stream", "-", "+")), "[[1-1, [f, " + large + "]]]");
        assertThat(redis.call("EXPIRETIME", "expiring")).isEqualTo(4_000_000_000L);
    }
}
