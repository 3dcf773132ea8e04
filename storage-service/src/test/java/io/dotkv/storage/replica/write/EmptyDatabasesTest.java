package io.dotkv.storage.replica.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.DatabaseKeys;
import io.dotkv.kernel.Key;
import io.dotkv.storage.api.FewKeys;
import io.dotkv.storage.api.strict.KeySpace;
import java.util.List;
import org.junit.jupiter.api.Test;

class EmptyDatabasesTest {

    private static final Key KEY = DatabaseKeys.stored(3, Key.of("k"));

    private final EmptyDatabases empty = new EmptyDatabases();

    @Test
    void onlyAKeyOfItsOwnEndsTheEmptinessOfADatabase() {
        List<Integer> databases = List.of(0, 3, 4, FewKeys.STRICT);
        databases.forEach(database -> empty.unlessEmpty(database, List::of));
        empty.storing(KEY);
        empty.storing(KeySpace.LOCKS.row(KEY.bytes()));
        empty.written();
        assertThat(databases).filteredOn(this::isSearched).containsExactly(3);

        empty.storing(KeySpace.KEYS.row(KEY.bytes()));
        empty.storing(Key.of("k"));
        empty.written();
        assertThat(databases).filteredOn(this::isSearched).containsExactly(0, 3, FewKeys.STRICT);
    }

    @Test
    void aSearchBeforeTheEngineHasABatchHidesNoKey() {
        empty.storing(KEY);
        empty.unlessEmpty(3, List::of);
        empty.written();
        assertThat(isSearched(3)).isTrue();
    }

    @Test
    void aSearchThatABatchOvertakesHidesNoKey() {
        empty.unlessEmpty(3, () -> {
            empty.storing(KEY);
            empty.written();
            return List.of();
        });
        assertThat(isSearched(3)).isTrue();
    }

    private boolean isSearched(int database) {
        return !empty.unlessEmpty(database, () -> List.of(KEY)).isEmpty();
    }
}
