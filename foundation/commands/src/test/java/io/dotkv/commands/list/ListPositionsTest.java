package io.dotkv.commands.list;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.commands.CommandId;
import io.dotkv.commands.TestedKey;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.collections.Edit;
import io.dotkv.kernel.collections.Element;
import io.dotkv.kernel.collections.Kind;
import io.dotkv.kernel.testkit.Seeds;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ListPositionsTest {

    private static TestedKey listOf(List<Bytes> ranks) {
        Edit edit = new Edit();
        for (int index = 0; index < ranks.size(); index++) {
            edit.put(
                    Kind.LIST,
                    new Element(
                            ListPositions.name(new CommandId(1, 1), index), ranks.get(index), Bytes.utf8("e" + index)));
        }
        TestedKey key = new TestedKey();
        key.value.apply(edit);
        return key;
    }

    @Test
    void insertionsFindRoomAmongElementsThatWerePushedConcurrently() {
        Seeds.run(3, random -> {
            TestedKey key = listOf(Collections.nCopies(3, ListPositions.rank(-1)));
            List<String> model = new ArrayList<>(List.of("e0", "e1", "e2"));
            for (int done = 0; done < 100; done++) {
                int pivot = random.nextInt(model.size());
                int after = random.nextInt(2);
                key.run("linsert", after == 1 ? "after" : "before", model.get(pivot), "n" + done);
                model.add(pivot + after, "n" + done);
            }
            assertThat(key.text("lrange", 0, -1)).isEqualTo(String.join(" ", model));
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 4})
    void theListMakesRoomWhereRanksAreUsedUp(int pivot) {
        TestedKey key = listOf(Collections.nCopies(
                6, Bytes.wrap(Arrays.copyOf(ListPositions.rank(5).array(), Element.MAX_RANK_BYTES))));
        List<String> model = new ArrayList<>(List.of("e0", "e1", "e2", "e3", "e4", "e5"));
        model.add(pivot + 1, "new");
        assertThat(key.text("linsert", "after", "e" + pivot, "new")).isEqualTo("7");
        assertThat(key.text("lrange", 0, -1)).isEqualTo(String.join(" ", model));
    }
}
