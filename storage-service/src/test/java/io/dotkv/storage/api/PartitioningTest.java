package io.dotkv.storage.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.DatabaseKeys;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.PartitionRule;
import io.dotkv.kernel.PartitionRules;
import io.dotkv.kernel.collections.ElementRows;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.storage.api.strict.KeySpace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

class PartitioningTest {
    /** The file was made with another implementation of the hash, and clients test theirs with it. */
    @Test
    void partitionsAreThoseThatClientsCompute() throws IOException {
        List<String> vectors = Files.readAllLines(Path.of("../examples/clients/partition-vectors.tsv")).stream()
                .filter(line -> !line.startsWith("#"))
                .toList();
        assertThat(vectors).hasSizeGreaterThan(20).allSatisfy(line -> {
            String[] fields = line.split("\t", -1);
            Partitioning partitioning = new Partitioning(Integer.parseInt(fields[1]));
            assertThat(partitioning.partitionOf(Key.of(fields[0])).number()).isEqualTo(Integer.parseInt(fields[2]));
        });
    }

    @Test
    void eachPartitionOfADatabaseHasOneName() {
        for (PartitionRule rule : PartitionRule.values()) {
            Partitioning partitioning = new Partitioning(256, PartitionRules.BY_KEY.with(2, rule));
            assertThat(partitioning.nameInEachPartition(2))
                    .extracting(name -> partitioning
                            .partitionOf(new Key(DatabaseKeys.stored(2, name)))
                            .number())
                    .isSorted()
                    .doesNotHaveDuplicates()
                    .hasSize(rule == PartitionRule.DATABASE ? 1 : 256);
        }
    }

    @Test
    void eachDatabaseFollowsItsRule() {
        Partitioning mixed =
                new Partitioning(256, PartitionRules.all(PartitionRule.SLOT).with(2, PartitionRule.DATABASE));
        for (int database : List.of(0, 2, 15)) {
            for (String name : List.of("foo", "{foo}:a", "}x{foo}{bar}")) {
                Key key = DatabaseKeys.stored(database, Key.of(name));
                Key tagLatch = new Key(DatabaseKeys.stored(database, KeySpace.groupOf(Bytes.utf8(name))));
                assertThat(List.of(key, tagLatch, new ElementRows(key, Kind.SET).element(Bytes.utf8("{e}"))))
                        .allMatch(row -> mixed.partitionOf(row).number() == (database == 2 ? 2 : 12_182 >> 6));
            }
        }
        Key strict = KeySpace.KEYS.row(Bytes.utf8("{foo}"));
        assertThat(mixed.partitionOf(strict)).isEqualTo(new Partitioning(256).partitionOf(strict));
    }
}
