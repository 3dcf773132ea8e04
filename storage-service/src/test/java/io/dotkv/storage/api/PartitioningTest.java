package io.dotkv.storage.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.Key;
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
}
