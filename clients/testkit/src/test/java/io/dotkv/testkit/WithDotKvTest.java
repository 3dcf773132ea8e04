package io.dotkv.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.client.DotKv;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

@Tag("integration")
@WithDotKv(shared = true, options = "--partitions=1")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class WithDotKvTest {
    private final List<TestCluster> ofSingleTests = new ArrayList<>();

    @BeforeAll
    void fill(DotKv db) {
        db.keys().put("shared", "value");
    }

    @Test
    void aSharedClusterIsThatOfTheClass(DotKv db) {
        assertThat(db.keys().get("shared").values()).containsExactly("value");
    }

    @Nested
    class Inside {
        @BeforeEach
        void fill(DotKv db) {
            db.keys().put("before", "value");
        }

        @Test
        @WithDotKv(options = "--partitions=1")
        void theNearestAnnotationGivesATestAClusterOfItsOwnBesideTheOther(TestCluster cluster) {
            ofSingleTests.add(cluster);

            assertThat(cluster.client().keys().get("before").isFound()).isTrue();
            assertThat(cluster.client().keys().get("shared").isFound()).isFalse();
        }
    }

    @AfterAll
    void theClustersOfSingleTestsHaveEndedWithThem() {
        assertThat(ofSingleTests).noneMatch(cluster -> cluster.node(1).isRunning());
    }
}
