package io.dotkv.kernel;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NodeIdentityTest {
    @ParameterizedTest
    @CsvSource({
        "a, n1, a, n1, true, false",
        "a, n1, a, n2, false, true",
        "a, n1, b, n1, false, true",
        "a, n1, a, '', true, false",
        "a, n1, '', '', true, false",
        "'', n1, a, n1, false, false",
        "'', n1, a, '', false, false",
        "'', n2, a, n1, false, true",
        "'', '', a, n1, false, false"
    })
    void aNodeIsTheOneThatIsMeantOrAnotherOrDoesNotKnowYet(
            String cluster, String node, String meantCluster, String meantNode, boolean is, boolean contradicts) {
        NodeIdentity found = new NodeIdentity(cluster, node);
        NodeIdentity meant = new NodeIdentity(meantCluster, meantNode);

        assertThat(found.is(meant)).isEqualTo(is);
        assertThat(found.contradicts(meant)).isEqualTo(meant.contradicts(found)).isEqualTo(contradicts);
    }

    @Test
    void aMadeUpNameCannotForgeALineOfTheLog() {
        assertThat(new NodeIdentity("c".repeat(100), "n1\nERROR \u001b[2J"))
                .hasToString("node n1?ERROR???2J of cluster " + "c".repeat(64));
    }
}
