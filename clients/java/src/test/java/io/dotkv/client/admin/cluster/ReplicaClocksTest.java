package io.dotkv.client.admin.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.dotkv.client.admin.storage.StoredRow;
import io.dotkv.client.data.Bytes;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ReplicaClocksTest {
    private static final ReplicaClocks CLOCKS = ReplicaClocks.parse("""
            {"cluster_id": "c", "partitions": 1, "nodes": {
              "eu1": {"clocks": [{"voting": true, "clock": {
                "actors": [{"node": 4, "boot": 2, "runs": [2, 2, 1]}], "floors": [{"node": 4, "boot": 2}]}}]},
              "eu2": {"clocks": [{"clock": {"actors": [{"node": 4, "boot": 2, "runs": [3]}]}}]}}}
            """);

    private static boolean has(ReplicaClocks clocks, int boot, long counter) {
        return clocks.contains(
                Bytes.of("k"), new StoredRow.Leaf(4, boot, counter, Bytes.EMPTY, 0, Bytes.EMPTY, Optional.empty()));
    }

    @Test
    void aWriteHasArrivedIfAnyReplicaHasIt() {
        ReplicaClocks read = ReplicaClocks.parse(CLOCKS.toJson());
        assertThat(LongStream.rangeClosed(1, 7).filter(counter -> has(read, 2, counter)))
                .containsExactly(1L, 2L, 3L, 5L);
        assertThat(has(read, 1, 99)).isTrue();
        assertThat(has(read, 3, 1)).isFalse();
        assertThat(has(read.without(List.of("eu2")), 2, 3)).isFalse();
        assertThat(read.catchingUp()).containsExactly("eu2");
    }

    @Test
    void otherTextIsRefused() {
        for (String text : List.of("", "[1]", "{}", "{\"cluster_id\": \"c\", \"partitions\": \"x\", \"nodes\": {}}")) {
            assertThatIllegalArgumentException().isThrownBy(() -> ReplicaClocks.parse(text));
        }
    }

    @Test
    void aKeyIsLookedUpByTheRuleOfItsDatabase() {
        String json = ReplicaClocks.parse("""
                {"cluster_id": "c", "partitions_with_rules": 256, "partition_by": "slot,slot,database", "nodes": {
                  "n": {"clocks": [{"partition": 190, "clock": {"floors": [{"node": 4, "boot": 2}]}},
                    {"partition": 2, "clock": {"floors": [{"node": 4, "boot": 2}]}}]}}}
                """).toJson();
        ReplicaClocks clocks = ReplicaClocks.parse(json);
        StoredRow.Leaf leaf = new StoredRow.Leaf(4, 1, 1, Bytes.EMPTY, 0, Bytes.EMPTY, Optional.empty());
        for (int database = 0; database < 3; database++) {
            Bytes prefix = Bytes.copyOf(
                    HexFormat.of().parseHex(database == 0 ? "" : "ff00646b760064ff9c41e70bd258a60" + database));
            assertThat(clocks.contains(prefix.concat(Bytes.of("foo")), leaf)).isTrue();
            assertThat(clocks.contains(prefix.concat(Bytes.of("a{foo}")), leaf)).isTrue();
            assertThat(clocks.contains(prefix.concat(Bytes.of("{}{foo}")), leaf))
                    .isEqualTo(database == 2);
        }
        assertThat(json).as("what release 1.2.0 requires").doesNotContain("\"partitions\"");
    }
}
