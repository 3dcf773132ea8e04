package io.dotkv.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.protobuf.ByteString;
import io.dotkv.launcher.Run;
import io.dotkv.launcher.node.SharedNode;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code dotkv shell} with its commands from a pipe. {@code .ci/shell-check} tries it at a terminal. */
class ShellTest extends RealNodeTest {
    @TempDir
    private Path home = Path.of("");

    ShellTest() {
        super(2);
    }

    private Run shell(int exitCode, String script, String options) {
        String[] arguments = ("shell -e " + endpoints() + " " + options).split(" ");
        Run run = Run.withVariables(Map.of("HOME", home.toString()), ByteString.copyFromUtf8(script), arguments);
        assertThat(run.exitCode()).as(run.err()).isEqualTo(exitCode);
        return run;
    }

    @Test
    void commandsRunInOrderAndTheLastGivesTheExitCode() {
        String script =
                "\ufeff# stock\r\nput 'a b' \"x\r\ny\" \\\r\n c 1\r\n\r\nget none\ndotkv get 'a b' -o raw\nget none\n\n";
        assertThat(shell(1, script, "").out()).containsSubsequence("stored", "none", "\nx\ny", "none");
        assertThat(SharedNode.keys()).hasSize(2);
    }

    @Test
    void aFailureStopsTheShellUnlessItKeepsGoing() {
        String script = "put a 1\nput\nput b 2\n";
        assertThat(shell(2, script, "").err()).contains("line 2 ended with 2. The shell stops.");
        assertThat(SharedNode.keys()).hasSize(1);
        shell(2, script, "--keep-going");
        assertThat(SharedNode.keys()).hasSize(2);
    }

    @ParameterizedTest
    @CsvSource({"exit, 1", "quit 0, 0", "exit 42, 42", "exit 256, 2"})
    void exitEndsIt(String exit, int exitCode) {
        shell(exitCode, "get none\n" + exit + "\nput a 1\n", "");
        assertThat(SharedNode.keys()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '!', quoteCharacter = '`', textBlock = """
            demo                ! demo needs a process of its own
            --trace shell       ! shell needs a process of its own
            lock job -- true    ! lock with a command needs a process of its own
            put a -             ! standard input has the commands of the shell
            load -              ! standard input has the commands of the shell
            delete --prefix a   ! there is no terminal to ask
            put a 1 > file      ! no pipes, redirections or lists
            put a 'one          ! the input ends within quotes
            """)
    void whatCannotWorkInItIsRefused(String command, String cause) {
        assertThat(shell(2, command + "\nput b 2\n", "").err()).contains(cause);
        assertThat(SharedNode.keys()).isEmpty();
    }

    @Test
    void inputThatIsNoTextOrHasNoEndIsRefused() {
        ByteString latin = ByteString.copyFrom("put grün 1\n", StandardCharsets.ISO_8859_1);
        assertThat(Run.withInput(latin, "shell", "-e", endpoints()).err()).contains("line 1 is not UTF-8");
        assertThat(shell(2, "put a " + "x".repeat(1 << 20), "").err()).contains("line 1 has more than");
        assertThat(shell(2, "put a '" + "\n".repeat(2000), "").err()).contains("not closed within");
        assertThat(SharedNode.keys()).isEmpty();
    }

    @Test
    void aContextThatCannotBeUsedStopsItEvenIfItKeepsGoing() {
        shell(2, "context use stagign\nput a 1\n", "--keep-going");
        assertThat(SharedNode.keys()).isEmpty();
    }

    @Test
    void itShowsItsOwnContextAndNotTheCurrentOne() {
        shell(0, "context add other -e localhost:1\ncontext use other\n", "");
        assertThat(shell(0, "context list -o json\n", "").out()).contains("\"selected\":false");
    }

    @Test
    void linesThatAFullDiskKeepsFromRunningAreAFailure() throws IOException {
        assumeTrue(Files.isWritable(Path.of("/dev/full")));
        try (OutputStream full = Files.newOutputStream(Path.of("/dev/full"))) {
            Run run = Run.onto(full, ByteString.copyFromUtf8("put a 1\nput b 2\n"), "shell", "-e", endpoints());
            assertThat(run.exitCode()).isEqualTo(7);
            assertThat(run.err()).contains("stops after line 1");
        }
    }

    @Test
    void itFollowsItsContextWhenThatIsReplacedAndStaysWhenItIsRemoved() {
        String node = endpoints().split(",", -1)[1];
        String script = """
                context add own -e localhost:1
                context use own
                context add own -e %s --replace
                put a 1
                context remove own
                delete a
                """.formatted(node);
        assertThat(shell(0, script, "").err()).isEqualTo("dotkv: the shell stays with " + node + ".\n");
    }

    @Test
    void itFollowsTheContextThatItIsToldToUse() {
        String second = endpoints().split(",", -1)[1];
        Run run = shell(0, "delete a\ncontext add two -e " + second + "\ncontext use two\ndelete a\n", "");
        assertThat(run.err()).isEqualTo("dotkv: using the context two (" + second + ").\n");
    }
}
