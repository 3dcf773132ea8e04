package io.dotkv.transfer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.cli.RealNodeTest;
import io.dotkv.cli.api.Json;
import io.dotkv.launcher.Run;
import io.dotkv.launcher.node.SharedNode;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code load} and {@code dump} with the files of spreadsheets. */
class CsvTest extends RealNodeTest {
    @TempDir
    private Path folder = Path.of("");

    CsvTest() {
        super(1);
    }

    private String file(String text) throws IOException {
        return file("table", text, UTF_8);
    }

    private String file(String name, String text, Charset encoding) throws IOException {
        return Files.writeString(folder.resolve(name), text, encoding).toString();
    }

    private String stored() {
        return expect(0, "dump --format tsv").out().replace('\t', '=').replace('\n', ' ');
    }

    static Stream<Arguments> tables() {
        return Stream.of(
                Arguments.of("\ufeffKey;Value\r\na;1,5\r\n;\r\nb;2,5\r\n\u001a", "", "a=1,5 b=2,5 "),
                Arguments.of("a,1\rb,\"x \"\"y\"\", z\"\r", "", "a=1 b=x \"y\", z "),
                Arguments.of("sep=|\nkey|value\na|1,2;3\n", "", "a=1,2;3 "),
                Arguments.of("Stock of May,,\n\nvalue,note,key\n1,x,a\n5\" disk,,b", "", "a=1 b=5\" disk "),
                Arguments.of("id,name\n1,Ann\n2,Bob\n", "", "1=Ann 2=Bob "),
                Arguments.of("price,key\n5,k/1\n5,k/2\n", "", "k/1=5 k/2=5 "),
                Arguments.of("value,id\n5,k/1\n5,k/2\n", "", "k/1=5 k/2=5 "),
                Arguments.of("key,value\na,x\ty\nb,x\tz\n", "", "a=x=y b=x=z "),
                Arguments.of("{t}user:1,Ann,\n{t}user:2,,\n", "", "{t}user:1=Ann {t}user:2= "),
                Arguments.of("sku;name;price\nx;Nut;1,5\n", "--key-column Name --value-column 3", "Nut=1,5 "),
                Arguments.of("May, 2026\nann,admin\n", "--skip-lines 1 --no-header --key-column 2", "admin=ann "),
                Arguments.of("\"a\"\t\"x\"\"\"\n", "--format csv --no-header", "a=x\" "),
                Arguments.of("key,value\na,\"x\ny\"\nb,2\n", "--from-line 3", "b=2 "));
    }

    @ParameterizedTest
    @MethodSource("tables")
    void aTableIsLoadedAsItIsMeant(String text, String options, String entries) throws IOException {
        expect(0, ("load " + options).strip(), file(text));
        assertThat(stored()).isEqualTo(entries);
    }

    static Stream<Arguments> ambiguous() {
        return Stream.of(
                Arguments.of("a;1,5\nb;2,5\n", "", "--delimiter comma or --delimiter semicolon"),
                Arguments.of("Stock, May\na;1,5\nb;2,5\n", "", "--delimiter comma or --delimiter semicolon"),
                Arguments.of("a;1,5\nb;2,5\nc;3,5\nnet, in EUR\n", "", "--delimiter comma or --delimiter semicolon"),
                Arguments.of("key,value\na,1\n", "--skip-lines 10", "no row below line 10"),
                Arguments.of("ann,admin\nbob,user\n", "", "line 1 may be a header or data"),
                Arguments.of("name,Ann\nage,30\nheight,180\n", "", "Give --header or --no-header"),
                Arguments.of("id,name,city\n1,Ann,Oslo\n", "", "3 \"city\". Give --key-column and --value-column"),
                Arguments.of("Stock,\n\ncity,people\nOslo,7\n", "--header", "Give --skip-lines 2"),
                Arguments.of("a,1\nkey,value\nb,2\n", "", "line 2 looks like the header"),
                Arguments.of("key,value,Value\na,1,2\n", "", "Give --value-column with a number"),
                Arguments.of("id,name\n1,Ann\n", "--key-column sku", "no header has a column \"sku\""),
                Arguments.of("key,value\na,1\n", "--key-column 2", "would both be column 2"),
                Arguments.of("1,Ann\n", "--value-column 3", "there is no column 3"),
                Arguments.of("a\nb\n", "--format csv", "give --delimiter"));
    }

    @ParameterizedTest
    @MethodSource("ambiguous")
    void anAmbiguousFileIsRefusedWithTheCause(String text, String options, String cause) throws IOException {
        assertThat(expect(6, ("load " + options).strip(), file(text)).err()).contains(cause, "Nothing was loaded");
        assertThat(SharedNode.keys()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"UTF-16, ';'", "x-UTF-16LE-BOM, '\t'", "UTF-16LE, ','", "UTF-16BE, ','"})
    void utf16IsConverted(String encoding, String delimiter) throws IOException {
        String text = "key,value\r\ngrün,😀\r\n".replace(",", delimiter);
        expect(0, "load", file("table.csv", text, Charset.forName(encoding)));
        assertThat(stored()).isEqualTo("grün=😀 ");
    }

    @Test
    void badRowsAreKeptBelowTheirHeaderAndCanBeLoadedWithTheSameOptions() throws IOException {
        String text = "v;k\n1;a\n\"€\n\";b;c\n2\n\"3\"x;d\nv;k\n4;e\n\"5;f\n";
        String table = file("table", text, Charset.forName("windows-1252"));
        assertThat(expect(6, "load --key-column k", table).err()).contains("line 3 is not text", "--encoding");
        Path failed = folder.resolve("failed");
        String load = "load --key-column k --encoding windows-1252";
        assertThat(expect(6, load, table, "--failed", failed.toString()).err())
                .contains(
                        "line 3 was not loaded: it has 3 columns",
                        "line 5 was not loaded: it ends before column 2",
                        "line 6 was not loaded: text follows the closing quote",
                        "line 7 was not loaded: it repeats the header",
                        "line 9 was not loaded: a quote is never closed");
        assertThat(stored()).isEqualTo("a=1 e=4 ");
        expect(6, load, file(Files.readString(failed).replace(";b;c", ";b")));
        assertThat(run("get b -o raw").out()).isEqualTo("€\n");
    }

    @Test
    void aFileWithTabsStaysTsvWhateverItsName() throws IOException {
        expect(0, "load", file("a.csv", "a,b\t\"1,2\"\n", UTF_8));
        expect(6, "load", file("b.csv", "Stock, May\nc,d\t3\n", UTF_8));
        assertThat(stored()).isEqualTo("a,b=\"1,2\" c,d=3 ");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "--bom --delimiter ;", "--no-header --delimiter tab", "--verbatim"})
    void aDumpLoadsBackToTheSameData(String options) throws IOException {
        List<String> texts = List.of(
                " ", "\t", "\"", "a,b;c", "x\r\ny\rz\n", "=1+1", "'=1", "''@x", "'", "-5", "'-5", "\ufeffé", "sep=,");
        String entries = texts.stream()
                        .map(text -> "{\"key\":%s,\"value\":%<s}\n".formatted(Json.of((Object) text)))
                        .collect(Collectors.joining())
                + "{\"key\":\"key\",\"value\":\"value\"}\n{\"key\":\"empty\",\"value\":\"\"}\n";
        expect(0, "load", file(entries));
        String before = run("dump").out();
        Run dump = expect(0, ("dump --format csv " + options).strip());
        expect(0, "delete --prefix= --yes");
        String told = dump.err().replaceFirst("(?s).*?(?:load this dump with(.*)\\.\n)?\\z", "$1");
        expect(0, "load" + told, file(dump.out()));
        assertThat(run("dump").out()).isEqualTo(before);
    }

    @Test
    void aDumpEscapesFormulasButNotNumbers() {
        expect(0, "put -- a =SUM(A1) b -5 @c -5+1");
        Run dump = expect(0, "dump --format csv");
        assertThat(dump.out()).isEqualTo("key,value\n'@c,'-5+1\na,'=SUM(A1)\nb,-5\n");
        assertThat(dump.err()).contains("3 cells begin like a formula");
    }

    @Test
    void aDumpSaysWhatCsvCannotHold() throws IOException {
        expect(0, "load", file("""
                {"key":"binary","rawValue":"/w=="}
                {"key":"counter","content":{"counter":{"value":"7"}}}
                {"key":"two","content":{"register":{"values":[{"value":"new"},{"value":"old"}]}}}
                """));
        expect(0, "put brief x --ttl 1h");
        Run dump = expect(6, "dump --format csv");
        assertThat(dump.out()).isEqualTo("key,value\nbrief,x\ntwo,new\n");
        assertThat(dump.err())
                .contains("its value is binary", "has counters", "several values", "1 key has an expiry", "jsonl");
    }

    @Test
    void aRowMayBeLongerThanTheSample() throws IOException {
        String value = "x,\n".repeat(350_000);
        assertThat(expect(0, "load --dry-run -o raw", file("k:1,\"" + value + "\"\nk:2,y\n"))
                        .out())
                .isEqualTo("2\n");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "load - --header --no-header",
                "load - --format tsv --header",
                "load - --key-column 0",
                "load - --no-header --key-column id",
                "load - --delimiter ab",
                "load - --encoding none",
                "dump --bom"
            })
    void optionsThatMakeNoSenseAreRefused(String line) {
        assertThat(expect(2, line).out()).isEmpty();
    }
}
