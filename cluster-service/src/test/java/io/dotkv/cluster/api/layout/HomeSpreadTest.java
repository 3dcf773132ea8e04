package io.dotkv.cluster.api.layout;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.TreeMultiset;
import com.google.common.primitives.Ints;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class HomeSpreadTest {
    @Test
    void noMemberHasMoreThanItsShareWhileAClusterGrowsToAHundred() {
        int[][] layout = new int[256][0];
        List<LayoutMember> members = new ArrayList<>();
        while (members.size() < 100) {
            members.add(new LayoutMember(members.size() + 1, "", 1));
            layout = LayoutFunction.next(members, 3, layout);
            int[] homes = HomeSpread.of(layout);

            for (int partition = 0; partition < homes.length; partition++) {
                assertThat(layout[partition]).contains(homes[partition]);
            }
            assertThat(TreeMultiset.create(Ints.asList(homes)).entrySet())
                    .allMatch(home -> home.getCount() <= Math.ceilDiv(256, members.size()));
        }
    }
}
