package io.dotkv.commands;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.testkit.Seeds;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ArgumentTest {

    @Test
    void anIntegerHasOneText() {
        assertThat(List.of(0L, -1L, Long.MIN_VALUE, Long.MAX_VALUE))
                .allMatch(number -> Argument.integer(Argument.of(number)) == number);
        assertThat(List.of(
                        "",
                        "-",
                        "-0",
                        "+1",
                        "01",
                        " 1",
                        "1 ",
                        "1.0",
                        "١",
                        "9223372036854775808",
                        "-9223372036854775809"))
                .allMatch(text -> Argument.asInteger(Bytes.utf8(text)).isEmpty());
    }

    @Test
    void scoresAreWrittenAsValkeyDoes() {
        assertThat(List.of(
                        "0",
                        "-0",
                        "3",
                        "-2.5",
                        "0.1",
                        "0.00001",
                        "1e-7",
                        "1.23456789e-4",
                        "1e+21",
                        "-1.5e+21",
                        "4611686018427387904",
                        "9223372036854776000",
                        "inf",
                        "-inf"))
                .allSatisfy(text -> assertThat(Doubles.format(Doubles.parse(Bytes.utf8(text))))
                        .isEqualTo(text));
        assertThat(List.of("", ".", "nan", "1d", "0x10", " 1", "1e", "1e999", "1e-999"))
                .allMatch(text -> Doubles.asDouble(Bytes.utf8(text)).isEmpty());
    }

    @Test
    void aScoreIsReadAsItWasWritten() {
        Seeds.run(200, random -> {
            double score = Double.longBitsToDouble(random.nextLong() & ~(1L << 52));
            assertThat(Doubles.parse(Bytes.utf8(Doubles.format(score)))).isEqualTo(score);
        });
    }

    @ParameterizedTest
    @CsvSource({
        "0.1, 0.2, 0.3",
        "1000.1, 0, 1000.09999999999999998",
        "5.0e3, 200, 5200",
        "0, -1e-30, 0",
        "1, inf, -ERR increment would produce NaN or Infinity",
        "1e4932, 1e4932, -ERR increment would produce NaN or Infinity",
        "1, 1e2000000000, -ERR value is not a valid float"
    })
    void floatsAreAddedAsLongDoubles(String number, String amount, String sum) {
        TestedKey key = new TestedKey();
        key.run("set", number);
        assertThat(key.text("incrbyfloat", amount)).isEqualTo(sum);
    }

    @Test
    void aGlobMatchesWhatItsRegularExpressionDoes() {
        List<String> parts = List.of("a", "b", "*", "?", "[a-b]", "[^a]", "\\*");
        List<String> expressions = List.of("a", "b", ".*", ".", "[a-b]", "[^a]", "\\*");
        Seeds.run(500, random -> {
            StringBuilder glob = new StringBuilder();
            StringBuilder expression = new StringBuilder();
            StringBuilder text = new StringBuilder();
            for (int left = random.nextInt(5); left > 0; left--) {
                int part = random.nextInt(parts.size());
                glob.append(parts.get(part));
                expression.append(expressions.get(part));
                text.repeat("ab*".charAt(random.nextInt(3)), random.nextInt(3));
            }
            assertThat(Glob.matches(Bytes.utf8(glob.toString()), Bytes.utf8(text.toString())))
                    .as("%s on %s", glob, text)
                    .isEqualTo(text.toString().matches(expression.toString()));
        });
    }

    @Test
    void manyStarsDoNotMultiplyTheWork() {
        assertThat(Glob.matches(Bytes.utf8("a*".repeat(100) + "b"), Bytes.utf8("a".repeat(1_000))))
                .isFalse();
    }
}
