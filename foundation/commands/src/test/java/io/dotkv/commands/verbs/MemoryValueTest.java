package io.dotkv.commands.verbs;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.commands.TestedKey;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.testkit.Seeds;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MemoryValueTest {

    private static MemoryValue decoded(Bytes stored) {
        return MemoryValue.decode(stored, 0, Bytes.utf8("1"));
    }

    private static Bytes encoded(TestedKey key) {
        return Objects.requireNonNull(key.value.encode());
    }

    /** Strict keys are stored so. */
    @ParameterizedTest
    @CsvSource({
        "set, a, nx, 61",
        "sadd, a, b, ff444b5600017301610162",
        "hset, a, b, ff444b5600016801610162",
        "zadd, 1, b, ff444b5600017a016208bff0000000000000",
        "lpush, a, b, ff444b5600016c01620161"
    })
    void theEncodingStays(String verb, String first, String second, String hex) {
        TestedKey key = new TestedKey();
        key.run(verb, first, second);
        Bytes stored = Bytes.wrap(HexFormat.of().parseHex(hex));
        assertThat(encoded(key)).isEqualTo(stored);
        assertThat(decoded(stored).kind()).isEqualTo(key.value.kind());
        assertThat(decoded(stored).encode()).isEqualTo(stored);
    }

    @Test
    void aStringThatLooksLikeACollectionStaysAString() {
        TestedKey key = new TestedKey();
        key.run("sadd", "a");
        Bytes lookalike = encoded(key);
        key.run("set", lookalike);
        assertThat(decoded(encoded(key)).string()).isEqualTo(lookalike);
    }

    @Test
    void anyBytesAreAValue() {
        Seeds.run(300, random -> {
            byte[] bytes = Arrays.copyOf(HexFormat.of().parseHex("ff444b560001"), 7 + random.nextInt(12));
            bytes[6] = (byte) "tshzl?".charAt(random.nextInt(6));
            for (int at = 7; at < bytes.length; at++) {
                bytes[at] = (byte) (random.nextInt(2) == 0 ? random.nextInt(9) : 0xff);
            }
            assertThat(decoded(Bytes.wrap(bytes)).kind()).isNotNull();
        });
    }

    @Test
    void theVersionDiffersAfterAChangeOnly() {
        TestedKey key = new TestedKey(decoded(Bytes.utf8("5")));
        key.run("set", "6", "nx");
        assertThat(key.value.isChanged()).isFalse();
        assertThat(key.text(".version")).isEqualTo("1");
        key.run("incr");
        assertThat(key.value.isChanged()).isTrue();
        assertThat(key.text(".version")).isNotEqualTo("1");
    }
}
