package io.dotkv.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.launcher.Run;
import io.dotkv.launcher.node.SharedNode;
import io.dotkv.net.PemReader;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Files as people, editors and spreadsheets write them. */
class WrittenFilesTest extends RealNodeTest {
    private static final String A = "{\"key\":\"a\",\"value\":\"1\"}";
    private static final String B = "{\"key\":\"b\",\"value\":\"2\"}";

    @TempDir
    private Path folder = Path.of("");

    WrittenFilesTest() {
        super(1);
    }

    private String file(String name, String text) throws IOException {
        return Files.writeString(folder.resolve(name), text).toString();
    }

    private void assertBothAreStored() {
        assertThat(run("dump").out()).isEqualTo(A + "\n" + B + "\n");
    }

    static Stream<String> tables() {
        return Stream.of(
                "a\t1\nb\t2\n\n",
                "\n \na\t1\n\t\t\n\r\nb\t2\n\u001a",
                "a\t1\rb\t2\r",
                "\ra\t1\r\rb\t2",
                "\ufeffa\t1\nb\t2\n");
    }

    static Stream<String> tablesAndJson() {
        return Stream.concat(tables(), Stream.of("\n" + A + "\n\n " + B + "\r\n\r\n", A + "\r" + B + "\r"));
    }

    @ParameterizedTest
    @MethodSource("tablesAndJson")
    void aLoadGoesByTheContentWhateverTheSuffix(String text) throws IOException {
        String wrongName = text.contains("{") ? "entries.tsv" : "entries.json";
        Run load = expect(0, "load -o raw", file(wrongName, text));
        assertThat(load.out()).isEqualTo("2\n");
        assertThat(load.err()).isEmpty();
        assertBothAreStored();
    }

    @ParameterizedTest
    @MethodSource("tables")
    void pairsAreReadAsALoadReadsThem(String text) throws IOException {
        expect(0, "put --pairs", file("pairs", text));
        assertBothAreStored();
    }

    @ParameterizedTest
    @ValueSource(strings = {"\ufeffa\r\nb\r\n", "a\rb\r"})
    void soAreKeys(String text) throws IOException {
        expect(0, "put a 1 b 2");
        assertThat(expect(0, "get -o raw --keys", file("keys", text)).out()).isEqualTo("1\n2\n");
    }

    @Test
    void aKeyWithASpaceBehindItIsWarnedOf() throws IOException {
        assertThat(expect(0, "delete --keys", file("keys", "a\nb \n")).err()).contains("line 2 has a key that");
    }

    static Stream<Arguments> doubtful() {
        return Stream.of(
                Arguments.of("Stock of May\t\na\tx\n", "line 1 looks like a header"),
                Arguments.of("Key\tValue\na\tx\n", "line 1 looks like a header"),
                Arguments.of("\ncity\tpeople\nOslo\t700,000\nRiga\t600,000\n", "line 2 looks like a header"),
                Arguments.of("a\t1\n\"b\"\t\"2\"\nc\t\"3\"\n", "line 2 has quotes"),
                Arguments.of("a\t1\tx\nb\t2\t\n", "line 1 has more than two columns"),
                Arguments.of("a \t1\n", "line 1 has a key that begins or ends with a space"),
                Arguments.of("a\t1\n\ufeffb\t2\n", "line 2 has a key that begins or ends with"),
                Arguments.of("a\t1\r2", "line 1 has a carriage return within it"));
    }

    @ParameterizedTest
    @MethodSource("doubtful")
    void whatMayMeanSomethingElseIsWarnedOfOnce(String text, String warning) throws IOException {
        for (String command : List.of("load --dry-run", "load", "put --pairs")) {
            assertThat(expect(0, command, file("table", text)).err())
                    .as(command)
                    .containsOnlyOnce("warning")
                    .contains(warning);
        }
    }

    @Test
    void anotherEncodingIsWarnedOf() throws IOException {
        Path latin = Files.writeString(folder.resolve("latin"), "a\tgrün\n", StandardCharsets.ISO_8859_1);
        assertThat(expect(0, "load", latin.toString()).err()).contains("line 1 is not UTF-8");
    }

    @Test
    void aValueThatEndsWithACarriageReturnIsKeptOnRequestAndNeverChangedSilently() throws IOException {
        String dump = file("dump.tsv", "a\t1\nb\t2\r\n");
        assertThat(expect(0, "load", dump).err()).contains("line 2 ends with a carriage return", "--keep-cr");
        assertBothAreStored();
        assertThat(expect(0, "load --keep-cr", dump).err()).isEmpty();
        assertThat(run("get b -o raw").out()).isEqualTo("2\r");
    }

    @Test
    void whatADumpWritesIsNeverTakenForEmptyOrForSeveralLines() throws IOException {
        String dump = " \t \n" + "k\t" + "x\ty\r".repeat(50_000) + "z\n";
        for (String line : dump.split("(?<=\n)", -1)) {
            expect(0, "load", file("dump.tsv", line));
        }
        assertThat(run("dump --format tsv").out()).isEqualTo(dump);
    }

    @Test
    void aLineOfBothFormatsIsTakenByTheSuffix() throws IOException {
        expect(6, "load", file("broken.jsonl", "{\"key\":\"a\",\"value\":\"1\t2\"}\n"));
        assertThat(SharedNode.keys()).isEmpty();
        expect(0, "load", file("keys.tsv", "{\"id\":1}\tx\n"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void aByteOrderMarkIsNoPartOfATokenOrCertificate(String charset) throws IOException {
        Path token = Files.writeString(folder.resolve("token"), "\ufeffsecret\r\n", Charset.forName(charset));
        assertThat(PemReader.read(token)).isEqualTo("secret\r\n");
    }
}
