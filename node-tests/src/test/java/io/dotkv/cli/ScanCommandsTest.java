package io.dotkv.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.launcher.Run;
import io.dotkv.launcher.node.SharedNode;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ScanCommandsTest extends RealNodeTest {
    ScanCommandsTest() {
        super(2);
    }

    private final String at = "--endpoint=" + cluster.endpoints();

    @BeforeEach
    void store() {
        for (String key : new String[] {"a", "user:1", "user:2", "user:3", "z"}) {
            expect(0, "put", key, "v-" + key);
        }
    }

    @Test
    void aScanListsKeysWithTheirValues() {
        assertThat(run("scan --prefix user:").out())
                .isEqualTo("user:1  v-user:1\nuser:2  v-user:2\nuser:3  v-user:3\n");
        assertThat(run("scan -o raw").out()).isEqualTo("a\nuser:1\nuser:2\nuser:3\nz\n");
        assertThat(run("scan -o json").out().lines()).hasSize(5);
    }

    @Test
    void aScanThatWasCutSaysSo() {
        Run scan = run("scan --limit 2 -o raw");
        assertThat(scan.out()).isEqualTo("a\nuser:1\n");
        assertThat(scan.err()).contains("there are more keys; --limit 0 lists all");
        assertThat(run("scan --limit 5").err()).isEmpty();
    }

    @Test
    void aCountCountsKeys() {
        assertThat(run("count").out()).isEqualTo("5 keys\n");
        assertThat(run("count --prefix user: -o raw").out()).isEqualTo("3\n");
        assertThat(run("count --prefix none -o json").out()).isEqualTo("{\"keys\":0}\n");
    }

    @Test
    void aPrefixIsDeletedWhenThePersonSaysYes() {
        Run no = Run.atTerminal("y\n", "delete", "--prefix", "user:", at);
        assertThat(no.exitCode()).isEqualTo(6);
        assertThat(no.err()).contains("Delete 3 keys that begin with user:? Write yes: ", "nothing was deleted");
        assertThat(SharedNode.keys()).hasSize(5);
        Run yes = Run.atTerminal("yes\n", "delete", "--prefix", "user:", at);
        assertThat(yes.exitCode()).isZero();
        assertThat(yes.out()).isEqualTo("deleted  3 keys\n");
        assertThat(run("scan -o raw").out()).isEqualTo("a\nz\n");
    }

    @Test
    void aScriptDeletesAPrefixWithYesOnly() {
        assertThat(expect(2, "delete --prefix user:").err()).contains("add --yes");
        assertThat(SharedNode.keys()).hasSize(5);
        assertThat(run("delete --prefix user: --yes -o raw").out()).isEqualTo("3\n");
        assertThat(run("delete --prefix user: --yes -o json").out()).isEqualTo("{\"deleted\":0}\n");
    }

    @Test
    void aKeyAndAPrefixDoNotGoTogether() {
        assertThat(run("delete").err()).contains("give either KEY or --prefix TEXT");
        expect(2, "delete a --prefix a --yes");
        expect(2, "delete --prefix a --yes --request-id one");
        assertThat(SharedNode.keys()).hasSize(5);
    }

    @Test
    void aDeletionThatEndsEarlySaysHowFarItCame() {
        cluster.node(1).faults = key -> key.toStringUtf8().equals("user:2") ? Fault.INVALID : Fault.NONE;
        assertThat(expect(6, "delete --prefix user: --yes").err())
                .contains("at least 1 key is gone", "The value is too long.");
        cluster.node(1).faults = key -> Fault.NONE;
        expect(0, "get user:2");
    }
}
