package io.dotkv.cluster.api.layout;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RegionsTest {
    private static final Regions MEMBERS =
            Regions.NONE.with(1, "eu").with(2, "eu").with(3, "ap").with(4, "us");
    private static final int[] REPLICAS = {1, 2, 3};

    @Test
    void aRegionWithReplicasUsesItsOwn() {
        Regions regions = MEMBERS.with(RegionReplicas.parse("eu=2,ap=1"));

        assertArrayEquals(new int[] {3}, regions.serving(REPLICAS, "ap"));
    }

    /** Otherwise a local read would ask other replicas than the local write before it, with no move in between. */
    @ParameterizedTest
    @ValueSource(strings = {"eu=2,ap=1", "ap=1,eu=2", "ap=1", "us=1,ap=1,eu=2"})
    void aRegionWithoutReplicasUsesTheSameOnesUntilThePlacementChanges(String counts) {
        Regions regions = MEMBERS.with(RegionReplicas.parse(counts));

        assertArrayEquals(new int[] {1, 2}, regions.serving(REPLICAS, "us"));
    }
}
