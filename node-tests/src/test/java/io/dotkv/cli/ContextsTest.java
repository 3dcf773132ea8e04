package io.dotkv.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.dotkv.launcher.Run;
import io.dotkv.launcher.ShellWords;
import io.dotkv.launcher.node.SharedNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Named contexts. The credentials of the context "secure" cannot be read, so a command that would send them fails with
 * a usage error.
 */
class ContextsTest extends RealNodeTest {
    private final Map<String, String> variables = new HashMap<>();

    @TempDir
    private Path home = Path.of("");

    private String first = "";
    private String second = "";

    ContextsTest() {
        super(2);
    }

    @BeforeEach
    void addContexts() throws IOException {
        first = endpoints().split(",", -1)[0];
        second = endpoints().split(",", -1)[1];
        variables.put("HOME", home.toString());
        Files.writeString(home.resolve("ca.crt"), "no certificate");
        Files.writeString(home.resolve("token"), "hush");
        Path relative = Path.of("").toAbsolutePath().relativize(home);
        expect(0, "context add plain -e " + first);
        expect(0, "context add secure -e " + second + " --certs " + relative + " --token-file " + relative + "/token");
    }

    @Override
    public Run run(String line, String... more) {
        return Run.withVariables(
                variables, ByteString.EMPTY, ShellWords.of(line).toArray(String[]::new));
    }

    @Test
    void commandsGoToTheCurrentContextAndDestructiveOnesSaySo() {
        expect(0, "context use plain");
        assertThat(expect(0, "put k v").err()).isEmpty();
        assertThat(SharedNode.keys()).hasSize(1);
        assertThat(expect(0, "delete k").err()).isEqualTo("dotkv: using the context plain (" + first + ").\n");
    }

    @Test
    void theOptionGoesBeforeTheVariableAndThatBeforeTheCurrentContext() {
        expect(0, "context use secure");
        assertThat(expect(2, "get k").err()).contains("--certs");
        variables.put("DOTKV_CONTEXT", "plain");
        expect(1, "get k");
        assertThat(expect(2, "--context secure get k").err()).contains("--certs");
        variables.putAll(Map.of("DOTKV_CONTEXT", "secure", "DOTKV_ENDPOINT", second));
        assertThat(expect(0, "--context=plain delete k").err()).contains(first);
    }

    @Test
    void credentialsGoOnlyToTheEndpointsOfTheirContext() {
        expect(0, "context use secure");
        assertThat(expect(1, "get k -e " + second).err()).doesNotContain("context");
        assertThat(expect(1, "--context secure get k -e " + endpoints()).err()).contains("credentials are not used");
        assertThat(expect(2, "--context secure get k -e " + second).err()).contains("--certs");
        variables.putAll(Map.of("DOTKV_CONTEXT", "secure", "DOTKV_ENDPOINT", second));
        expect(1, "get k -e " + second);
    }

    @Test
    void healthTakesAContextOnlyFromTheOption() {
        variables.put("DOTKV_CONTEXT", "secure");
        // The relays pass no health checks on, so the message tells which was asked.
        assertThat(expect(4, "health -e " + second).err()).contains(second + " does not serve");
        assertThat(expect(4, "--context plain health").err()).contains(first + " does not serve");
    }

    @Test
    void contextsArePrivateHaveAbsolutePathsAndShowNoToken() throws IOException {
        expect(0, "context use secure");
        assertThat(expect(0, "context list").out()).containsPattern("\\* +secure +" + second + " +TLS, token");
        assertThat(expect(0, "context show -o json").out())
                .contains("\"name\":\"secure\",\"selected\":true", "\"tokenFile\":\"/")
                .doesNotContain("hush");
        try (Stream<Path> files = Files.walk(home.resolve(".config/dotkv"))) {
            for (Path file : files.toList()) {
                assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                        .endsWith("------");
            }
        }
        assertThat(expect(0, "context remove secure").out()).contains("no current context");
        assertThat(expect(0, "context list -o raw").out()).isEqualTo("plain\n");
        expect(2, "context show");
    }

    @Test
    void aContextThatIsInvalidOrGoneStopsCommandsButNotHelpOrItsRepair() throws IOException {
        expect(0, "context use plain");
        Path file = home.resolve(".config/dotkv/contexts/plain.properties");
        Files.writeString(file, "\ufeffendpoint = " + first + " \r\n");
        expect(1, "get k");
        Files.writeString(file, "endpoint=" + first + "\ncert=x\n");
        assertThat(expect(2, "get k").err()).contains(file + " is invalid");
        Files.delete(file);
        assertThat(expect(2, "get k").err()).contains("there is no context 'plain'");
        expect(0, "get --help");
        expect(0, "context use none");
        expect(2, "context show");
    }

    @Test
    void theOptionBehindACommandIsPointedToItsPlace() {
        assertThat(expect(2, "delete k --context plain -e " + first).err()).contains("dotkv --context plain delete");
        assertThat(expect(2, "scan --context plain").err()).contains("It stands before the command");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "context add ../up -e localhost:1",
                "context add none -e localhost:1",
                "context add plain -e localhost:1",
                "context add new -e localhost:x",
                "context add new -e localhost:1 --certs nowhere",
                "context add new -e localhost:1 --token-file pom.xml",
                "context use other",
                "context remove ../context",
                "--context plain version"
            })
    void nonsenseChangesNothing(String line) {
        String before = expect(0, "context list").out();
        expect(2, line);
        assertThat(expect(0, "context list").out()).isEqualTo(before);
    }
}
