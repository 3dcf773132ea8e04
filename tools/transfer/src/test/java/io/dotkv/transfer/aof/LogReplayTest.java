package io.dotkv.transfer.aof;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.base.Splitter;
import io.dotkv.commands.rdb.RdbFileWriter;
import io.dotkv.commands.rdb.RdbItem;
import io.dotkv.commands.rdb.RdbVersion;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.collections.Element;
import io.dotkv.kernel.collections.Kind;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LogReplayTest {

    private static final long LITTLE_BYTES = 10_000;
    private static final long PLENTY_BYTES = 1 << 30;

    private final ByteArrayOutputStream input = new ByteArrayOutputStream();
    private final Path folder;
    private int reads;
    private int largestRound;

    LogReplayTest(@TempDir Path folder) {
        this.folder = folder;
    }

    @Test
    void keysThatOutgrowTheMemoryEndAsIfTheyHadFitted() throws IOException {
        RdbFileWriter snapshot = new RdbFileWriter(RdbVersion.VALKEY_9, piece -> input.writeBytes(piece.array()));
        var _ = snapshot.key(
                new RdbItem.RdbKey(0, Bytes.utf8("h"), 77, Kind.HASH),
                List.of(Element.field(Bytes.utf8("f"), Bytes.utf8("1"))));
        snapshot.finish();
        push(400, "a");
        log("hincrby h f 2", "rpoplpush k1 k2", "del k3 k4", "json.set k5 $ 1", "rename k6", "swapdb 0 1");
        push(50, "flushed");
        log("flushdb", "mset x 1 y 2", "select 1", "move k7 2");
        push(400, "b");

        List<String> divided = replay(LITTLE_BYTES, folder);

        assertThat(largestRound).isLessThan(20);
        assertThat(divided)
                .hasSize(404)
                .contains("1 h 77 3", "1 k2 0 a a b", "1 k3 0 b", "2 k7 0 a")
                .isEqualTo(replay(PLENTY_BYTES, folder));
        assertThat(folder).isEmptyDirectory();
    }

    @Test
    void aDivisionReadsTheLogOnlyOnceMore() throws IOException {
        push(500, "a");
        assertThat(replay(PLENTY_BYTES, folder)).hasSize(500);
        int readsOfOneWalk = reads;
        assertThat(replay(LITTLE_BYTES, folder)).hasSize(500);
        assertThat(reads).isLessThanOrEqualTo(2 * readsOfOneWalk);
    }

    @Test
    void aKeyThatIsLargerThanTheMemoryStaysWhole() throws IOException {
        push(50, "a");
        log("rpush large" + " v".repeat(100));
        assertThat(replay(LITTLE_BYTES, folder)).hasSize(51).contains("0 large 0" + " v".repeat(100));
    }

    @ParameterizedTest
    @ValueSource(strings = {"ltrim large -1 -1", "lpop large 2000", "lrem large 0 VALUE"})
    void aLongCommandIsReplayedWhole(String removal) throws IOException {
        String value = "v".repeat(15_000);
        for (int part = 0; part < 4; part++) {
            log("rpush large" + (" " + value).repeat(500));
        }
        log("rpush large last", removal.replace("VALUE", value));
        assertThat(replay(PLENTY_BYTES, folder).equals(List.of("0 large 0 last")))
                .isTrue();
    }

    @Test
    void onlyALargeLogNeedsTheTemporaryFolderWhichAFailureNames() throws IOException {
        Path missing = folder.resolve("missing");
        push(50, "a");
        assertThat(replay(PLENTY_BYTES, missing)).hasSize(50);
        assertThatThrownBy(() -> replay(LITTLE_BYTES, missing))
                .isInstanceOf(StepFileException.class)
                .hasMessageContainingAll(missing.toString(), "java.io.tmpdir");
    }

    @Test
    void aFileKeepsWhatIsKnownToBeUnreadable() {
        List<ReplayStep> steps = List.of(
                new ReplayStep.UnreadKey(3, Bytes.utf8("k"), "why"),
                new LoggedCommand(4, "set", List.of(Bytes.utf8("SET"), Bytes.utf8("k"), Bytes.EMPTY), false));
        List<ReplayStep> read = new ArrayList<>();
        try (StepFile file = new StepFile(folder)) {
            steps.forEach(file::add);
            file.walk(read::add);
        }
        assertThat(read).isEqualTo(steps);
    }

    private void push(int keys, String value) {
        for (int key = 0; key < keys; key++) {
            log("rpush k" + key + " " + value);
        }
    }

    private void log(String... commands) {
        for (String command : commands) {
            List<String> words = Splitter.on(' ').splitToList(command);
            input.writeBytes(("*" + words.size() + "\r\n").getBytes(UTF_8));
            words.forEach(word -> input.writeBytes(("$" + word.length() + "\r\n" + word + "\r\n").getBytes(UTF_8)));
        }
    }

    /** A line for each key, with its database, name, expiry and values. */
    private List<String> replay(long memoryBytes, Path temporary) throws IOException {
        List<String> lines = new ArrayList<>();
        LogSurvey survey = new LogSurvey(input.size());
        try (RedisFiles files = new RedisFiles(_ -> reads++);
                LogReplay replay = new LogReplay(files, survey, memoryBytes, temporary)) {
            files.copy("log.aof", new ByteArrayInputStream(input.toByteArray()));
            var _ = files.walk((_, _) -> {}, survey);
            reads = 0;
            while (replay.hasNext()) {
                int before = lines.size();
                replay.next(false)
                        .forEach((database, keys) ->
                                keys.forEach((name, key) -> lines.add(database + " " + describe(name, key))));
                largestRound = Math.max(largestRound, lines.size() - before);
            }
        }
        return lines.stream().sorted().toList();
    }

    private static String describe(Bytes name, LoggedKey key) {
        StringBuilder line = new StringBuilder(new String(name.array(), UTF_8) + " " + key.expiresMillis());
        key.elements()
                .forEach(element ->
                        line.append(' ').append(new String(element.value().array(), UTF_8)));
        return line + key.loss().orElse("");
    }
}
