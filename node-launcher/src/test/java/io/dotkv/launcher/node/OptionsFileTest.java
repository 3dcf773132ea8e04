package io.dotkv.launcher.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dotkv.cli.api.UsageException;
import io.dotkv.cli.arguments.EnvironmentDefaults;
import io.dotkv.cli.arguments.OptionsFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** In the tables, a semicolon followed by a blank is a line break, and a comma followed by one separates arguments. */
class OptionsFileTest {
    private static final Path SAMPLE = Path.of("src/main/dist/etc/node.options");
    private static final CommandSpec NODE = new CommandLine(new NodeCommand()).getCommandSpec();

    @TempDir
    private Path folder = Path.of("");

    private List<String> read(String text) throws IOException {
        Path file = Files.writeString(folder.resolve("options"), text);
        return OptionsFile.expand(List.of("@" + file), NODE);
    }

    private NodeSettings settings(String text) throws IOException {
        NodeCommand command = new NodeCommand();
        new CommandLine(command)
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setOverwrittenOptionsAllowed(true)
                .parseArgs(read(text + "\n--data '" + folder + "'").toArray(String[]::new));
        return command.settings();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            --zone a --sloppy # it's a comment    | --zone, a, --sloppy
            --zone="a b" \\; --name 'x#y'         | --zone=a b, --name, x#y
            --zone; ; name=a; --retain; engine=7d | --zone, name=a, --retain, engine=7d
            --retain =7d --audit-writes $x:       | --retain, =7d, --audit-writes, $x:
            --sloppy; zone = "a b" # comment      | --sloppy, --zone=a b
            listen: localhost:1; zone a; name=@a  | --listen=localhost:1, --zone=a, --name=@a
            --zone = a; --name= b; --expect: 3    | --zone=a, --name=b, --expect=3
            export DOTKV_MEMORY_MIB='600'         | --memory-mib=600
            Memory_Mib =600; retain orders/=7d    | --memory-mib=600, --retain=orders/=7d
            sloppy; canary: Yes; --insecure false | --sloppy, --canary=true, --insecure=false
            seeds = a:1, b:1; --retain 1h,; a=7d  | --seeds=a:1,b:1, --retain, 1h,a=7d
            zone "it's \\"a\\"" # 5" disk         | --zone=it's "a"
            services = gossip, cluster            | --services=gossip,cluster
            """)
    void optionsAreReadAsPeopleWriteThem(String text, String arguments) throws IOException {
        for (String lineBreak : List.of("\n", "\r\n", "\r")) {
            assertThat(read("\uFEFF" + text.replace("; ", lineBreak))).containsExactly(arguments.split(", ", -1));
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            --zoen a                  | there is no option --zoen
            --zone a --slopy          | there is no option --slopy
            password = secret         | there is no option password
            DOTKV_JAVA_OPTS=-Xmx1g    | set it in the environment
            --zone top secret         | Put a value with blanks in quotes
            zone =                    | --zone has no value
            insecure = secret         | --insecure is true or false
            data = ~/secret           | does not expand
            data = “/secret”          | typographic quote
            DOTKV_DATA="${HOME}/data" | does not expand
            --zone "secret # comment  | the quote " is not closed
            data = /secret's          | the quote ' is not closed
            zone = "secret\\"         | the quote " is not closed
            [node]                    | neither --name value nor name = value
            // --memory-mib 600       | A comment begins with #
            """)
    void whatIsAmbiguousIsRefusedWithFileLineAndCause(String line, String cause) {
        assertThatThrownBy(() -> read("# first\r\n\r\n--sloppy\r\n" + line + "\r\n--canary"))
                .isInstanceOf(UsageException.class)
                .hasMessageStartingWith("line 4 of " + folder.resolve("options"))
                .hasMessageContaining(cause)
                .hasMessageNotContaining("secret");
    }

    @Test
    void aFlagThatItsVariableHasSetAlreadyStaysSet() {
        List<String> flags = NODE.options().stream()
                .filter(option -> option.arity().max() == 0)
                .map(OptionSpec::longestName)
                .toList();
        assertThat(flags).contains("--join-only", "--insecure");
        for (String flag : flags) {
            CommandLine node = new CommandLine(new NodeCommand())
                    .setCaseInsensitiveEnumValuesAllowed(true)
                    .setDefaultValueProvider(
                            new EnvironmentDefaults(Map.of(EnvironmentDefaults.variableOf(flag), "true")));
            assertThat(node.parseArgs(flag).matchedOptionValue(flag, false))
                    .as(flag)
                    .isTrue();
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            --redis-redeliver              | 16
            --redis-redeliver --insecure   | 16
            --redis-redeliver=TRUE         | 16
            --redis-redeliver=false        | 0
            redis-redeliver = 1            | 16
            DOTKV_REDIS_REDELIVER=0        | 0
            redis-redeliver: off           | 0
            --redis-redeliver=db0          | 1
            --redis-redeliver db1, db15    | 2
            redis-redeliver = 0,2,3        | 3
            """)
    void redeliveryIsAFlagThatCanAlsoNameDatabases(String line, int databases) throws IOException {
        assertThat(settings("--redis 127.0.0.1:0\n" + line)
                        .redis()
                        .orElseThrow()
                        .redelivering())
                .hasSize(databases);
    }

    @Test
    void theSampleIsOneNodeOnLoopbackWhoseFolderComesFromElsewhere() throws IOException {
        assertThat(read(Files.readString(SAMPLE))).containsExactly("--listen", "localhost:3001");
    }

    /** But for the certificates, which are not there. */
    @Test
    void theExamplesInTheSampleAreValid() throws IOException {
        String text = Files.readString(SAMPLE).replaceAll("(?m)^# (?=--)", "");
        assertThat(read(text)).contains("--certs");

        NodeSettings settings = settings(text.replace("--certs /", "# ").replace("--memory-mib", "# "));

        assertThat(Stream.of(settings.name(), settings.advertise()))
                .map(Object::toString)
                .containsExactly("a", "10.0.0.1:3001");
    }
}
