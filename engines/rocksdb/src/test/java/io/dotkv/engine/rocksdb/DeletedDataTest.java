package io.dotkv.engine.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DeletedDataTest {
    @ParameterizedTest
    @CsvSource({
        "all keys were deleted,                     900000,    150000, 50000000,    0,         0,         true",
        "a small database has a few deletes,        100,       50,     10000,       100000,    5000,      false",
        "a large one has many,                      100000000, 150000, 10000000000, 1000000,   15000000,  false",
        "scans keep stepping over them,             100000000, 150000, 10000000000, 100000000, 15000000,  true",
        "a few values were a large part of it,      1000000,   600,    700000000,   0,         600000000, true",
        "ordinary compactions have removed them all, 1000000,  0,      100000000,   5000000,   0,         false"
    })
    void everythingIsCompactedOnlyWhenThatPays(
            String when, long entries, long tombstones, long bytes, long skipped, long freedBytes, boolean pays) {
        assertThat(new DeletedData(entries, tombstones, bytes, skipped, freedBytes).isWorthCompacting())
                .as(when)
                .isEqualTo(pays);
    }
}
