package io.dotkv.storage.api.feed;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.DatabaseKeys;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.collections.ElementRows;
import io.dotkv.kernel.collections.Kind;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class RetentionTest {
    @Test
    void aRuleForAllKeysKeepsNoRowsOfAnotherDatabase() {
        Retention all = new Retention(new TreeMap<>(Map.of(Bytes.EMPTY, 7L)), 0);
        Key name = Key.of("k");
        Key other = DatabaseKeys.stored(2, name);

        assertThat(all.of(new ElementRows(name, Kind.SET).control())).isEqualTo(7);
        assertThat(all.of(other)).isZero();
        assertThat(all.of(new ElementRows(other, Kind.SET).control())).isZero();
    }
}
