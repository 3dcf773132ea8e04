package io.dotkv.transfer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dotkv.cli.CommandTest;
import io.dotkv.client.DotKv;
import io.dotkv.client.call.RefusedException;
import io.dotkv.client.collections.CollectionKeys;
import io.dotkv.client.collections.Scored;
import io.dotkv.client.data.Bytes;
import io.dotkv.client.data.Codec;
import io.dotkv.client.data.Content;
import io.dotkv.client.data.DataType;
import io.dotkv.client.types.SetOperation;
import io.dotkv.client.types.UpdateOptions;
import io.dotkv.launcher.Run;
import io.dotkv.launcher.node.SharedNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Reads, dumps and backups of sorted sets, lists and large collections. */
@ExtendWith(SharedNode.class)
class LargeKeysTest extends CommandTest {

    private static final Instant EXPIRY = Instant.parse("2090-01-31T12:00:00Z");
    private static final Bytes BINARY = Bytes.copyOf(new byte[] {(byte) 0xff, 0});

    private DotKv db;
    private CollectionKeys<String, Bytes> collections;

    @TempDir
    private Path folder = Path.of("");

    @Override
    public String endpoints() {
        return SharedNode.endpoint().toString();
    }

    @BeforeEach
    void connect() {
        db = DotKv.connect(endpoints()).withTimeout(Duration.ofMinutes(1));
        collections = db.collections(Codec.binary());
    }

    @AfterEach
    void close() {
        db.close();
    }

    private static List<Bytes> names(int from, int to) {
        return IntStream.range(from, to)
                .mapToObj(index -> Bytes.of("n" + index))
                .toList();
    }

    /** A collection of each kind, with what only one of the two APIs can write. */
    private void fill(String prefix, int size) {
        collections.set(prefix + "set").addAll(names(0, 2));
        collections.set(prefix + "set").addAll(names(0, size));
        collections.set(prefix + "set").addAll(List.of(Bytes.EMPTY, BINARY, Bytes.of("x".repeat(5_000))));
        db.types()
                .update(
                        prefix + "set",
                        change -> change.set().add("brief"),
                        UpdateOptions.DEFAULT.withExpiresAt(EXPIRY));
        db.types().add(prefix + "set", 7);
        var hash = collections.hash(prefix + "hash", Codec.binary());
        names(0, size).forEach(name -> hash.put(name, BINARY));
        hash.put(Bytes.EMPTY, Bytes.EMPTY);
        hash.increment(BINARY, 3);
        hash.increment(Bytes.of("count"), 4);
        db.types()
                .update(prefix + "hash", change -> change.field("nested").set().add("inside"));
        collections
                .sortedSet(prefix + "scores")
                .addAll(names(0, size).stream()
                        .map(name -> new Scored<>(name, name.size() / 3.0))
                        .toList());
        collections.sortedSet(prefix + "scores").add(BINARY, Double.NEGATIVE_INFINITY);
        collections.list(prefix + "list").pushFront(BINARY);
        collections.list(prefix + "list").pushAllBack(names(0, size));
        collections.expire(prefix + "list", EXPIRY);
        collections.expire(prefix + "scores", EXPIRY);
    }

    private List<List<Object>> contents(String prefix) {
        return List.of("set", "hash", "scores", "list").stream()
                .map(name -> db.types(Codec.binary()).read(prefix + name).content())
                .map(all -> List.of(
                        all.types(),
                        all.counter(),
                        all.set(),
                        all.map(),
                        all.rawMap(),
                        List.copyOf(all.sortedSet().entrySet()),
                        all.list(),
                        all.expiries(),
                        all.large()))
                .toList();
    }

    private Run load(String lines, String... options) throws IOException {
        return run("load " + Files.writeString(folder.resolve("input"), lines), options);
    }

    @Test
    void aReadHasTheWholeOfALargeCollection() {
        fill("k/", 70);

        Content<Bytes> list = db.types(Codec.binary()).read("k/list").content();
        assertThat(list.list()).startsWith(BINARY).endsWith(names(0, 70).toArray(Bytes[]::new));
        assertThat(list.expiries()).extracting(Content.Expiry::expiresAt).containsExactly(EXPIRY);
        assertThat(db.types(Codec.binary()).combine(SetOperation.UNION, List.of("k/set")))
                .hasSize(74);
        assertThat(db.keys().get("k/scores").types()).containsExactly(DataType.SORTED_SET);
        assertThat(expect(0, "read k/scores").out()).contains("sorted-set -Infinity", "sorted-set 1 ");
        assertThat(expect(0, "explain k/hash").out()).contains("large collection (map)");
        assertThat(expect(0, "count").out()).startsWith("4");
    }

    @Test
    void whatIsTooLargeForAReadIsRefusedAndDumpedInParts() throws IOException {
        IntStream.range(0, 11).forEach(part -> collections.set("k").addAll(names(part * 920, (part + 1) * 920)));

        assertThatThrownBy(() -> db.types().combine(SetOperation.UNION, List.of("k")))
                .isInstanceOf(RefusedException.class)
                .hasMessageContaining("page by page");
        List<String> lines = expect(0, "dump").out().lines().toList();
        assertThat(lines).hasSize(11);
        assertThat(String.join("", lines).split("\"n[0-9]", -1)).hasSize(10_120 + 1);
        assertThat(load(lines.getFirst()).exitCode()).isZero();
        assertThat(lines.get(1)).contains("\"offset\":" + collections.set("k").size() + ",");
    }

    @Test
    void dumpsBringBackCollectionsOfAllSizes() throws IOException {
        fill("small/", 3);
        fill("large/", 70);
        var small = contents("small/");
        var large = contents("large/");

        for (String dump :
                List.of(expect(0, "dump").out(), expect(0, "dump --local").out())) {
            expect(0, "delete --prefix= --yes");
            collections.list("large/list").pushBack(BINARY);
            collections.list("small/list").pushAllBack(names(0, 70));
            for (int repeated = 0; repeated < 2; repeated++) {
                assertThat(load(dump).err()).doesNotContain("line ");
                assertThat(contents("small/")).isEqualTo(small);
                assertThat(contents("large/")).isEqualTo(large);
            }
        }
    }

    @Test
    void aListIsContinuedOnlyWhereItEnds() throws IOException {
        String line = "{\"key\":\"k\",\"offset\":%d,\"content\":{\"list\":{\"values\":[{\"value\":\"%s\"}]}}}\n";

        assertThat(load(line.formatted(0, "a") + line.formatted(1, "b") + line.formatted(1, "b"))
                        .exitCode())
                .isZero();
        assertThat(load(line.formatted(3, "d")).err()).contains("The list has 2 elements");
        assertThat(db.collections().list("k")).containsExactly("a", "b");
    }

    @Test
    void anIncrementalBackupBringsBackCollectionsUnderAnotherPrefix() throws IOException {
        fill("k/", 70);
        fill("other/", 66);
        expect(0, "backup create " + folder);
        collections.set("k/set").removeAll(names(60, 68));
        collections.delete("k/list");
        collections.list("k/list").pushAllBack(names(100, 170));
        expect(0, "backup create --incremental " + folder);

        assertThat(Run.of("backup", "verify", folder.toString()).exitCode()).isZero();
        expect(0, "restore --prefix k/ --into copy/ --mode missing " + folder);

        assertThat(Files.readString(folder.resolve("backup-000002/manifest.json")))
                .contains("\"format\":2");
        assertThat(contents("copy/")).isEqualTo(contents("k/"));
        assertThat(collections.set("copy/set").size()).isEqualTo(66);
        assertThat(SharedNode.keys()).hasSize(12);
    }

    @Test
    void aWatchPrintsSingleElements() {
        collections.list("k").pushAllBack(names(0, 64));
        collections.list("k").pushBack(Bytes.of("n64"));

        assertThat(expect(0, "watch k --from-beginning --once").out().lines())
                .satisfiesExactly(
                        key -> assertThat(key).startsWith("written  k  list=n0").endsWith("large=list"),
                        element -> assertThat(element).isEqualTo("element-written  k  list=n64"));
    }
}
