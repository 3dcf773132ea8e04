package io.dotkv.commands.rdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dotkv.commands.Argument;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.collections.Element;
import io.dotkv.kernel.collections.Kind;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** What no server of the tests writes, and damage. {@code RdbFilesTest} has the files of a real server. */
class RdbFileTest {

    private static final String NO_CHECKSUM = "ff0000000000000000";

    /** The id of {@code ReJSON-RL}, one field of each type, and the end. */
    private static final String MODULE = "8145e25238df912c03" + "0105020503000000000400000000000000000501" + "7800";

    private static byte[] file(String header, String hex) {
        return Bytes.utf8(header)
                .concat(Bytes.wrap(HexFormat.of().parseHex(hex)))
                .array();
    }

    /** The items, each key followed by its elements. */
    private static List<Object> read(byte[] bytes) throws IOException {
        RdbFile file = RdbFile.open(new ByteArrayInputStream(bytes));
        List<Object> all = new ArrayList<>();
        for (RdbItem item = file.next(); item != null; item = file.next()) {
            all.add(item);
            if (item instanceof RdbItem.RdbKey) {
                var _ = file.readValue(7, all::add);
            }
        }
        return all;
    }

    private static RdbItem.RdbKey key(int database, String name, long expiresMillis, Kind kind) {
        return new RdbItem.RdbKey(database, Bytes.utf8(name), expiresMillis, kind);
    }

    private static Element value(String text) {
        return Element.field(Bytes.EMPTY, Bytes.utf8(text));
    }

    @Test
    void whatIsNoKeyOfDotKvIsNamedOrSkipped() throws IOException {
        String hex = "fa01610162" + "f7" + MODULE + "f5016c" + "fe03" + "fb0201" + "f4010203"
                + "fd02000000" + "f805" + "f30141424344020100" + "00016b0176"
                + "fc0900000000000000" + "f907" + "07016a" + MODULE
                + "1c0161" + "0100000301" + "78" + "00016d0177";
        assertThat(read(file("REDIS0014", hex + NO_CHECKSUM)))
                .containsExactly(
                        new RdbItem.ModuleData("ReJSON-RL"),
                        new RdbItem.LibrarySource(Bytes.utf8("l")),
                        key(3, "k", 2_000, Kind.STRING),
                        value("v"),
                        new RdbItem.ForeignKey(3, Bytes.utf8("j"), "ReJSON-RL"),
                        new RdbItem.ForeignKey(3, Bytes.utf8("a"), "array"),
                        key(3, "m", 0, Kind.STRING),
                        value("w"));
        assertThat(read(file("VALKEY080", "f3016a010005" + "00016b0176" + NO_CHECKSUM)))
                .hasSize(2);
        assertThat(read(file("REDIS0003", "00016b0176ff"))).hasSize(2);
    }

    private static byte[] written(RdbVersion version, List<Element> fields) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        RdbFileWriter file = new RdbFileWriter(version, piece -> bytes.writeBytes(piece.array()));
        assertThat(file.key(key(2, "h", 5, Kind.HASH), fields)).isEqualTo(version.hasFieldExpiries());
        file.finish();
        return bytes.toByteArray();
    }

    @ParameterizedTest
    @EnumSource
    void aKeyThatIsLongerThanTheBuffersIsReadAsItWasWritten(RdbVersion version) throws IOException {
        List<Element> fields = IntStream.range(0, 5)
                .mapToObj(at -> Element.field(Argument.of(at), Bytes.utf8("0123456".repeat(9_000 * at)))
                        .expiring(at * 1_000L))
                .toList();
        List<Object> expected = new ArrayList<>(List.of(key(2, "h", 5, Kind.HASH)));
        fields.forEach(field -> expected.add(version.hasFieldExpiries() ? field : field.expiring(0)));
        assertThat(read(written(version, fields))).isEqualTo(expected);
    }

    @Test
    void eachCutAndEachChangedByteIsFound() {
        byte[] whole = written(RdbVersion.VALKEY_9, List.of(value("v").expiring(9)));
        for (int at = 0; at < whole.length; at++) {
            byte[] cut = Arrays.copyOf(whole, at);
            assertThatThrownBy(() -> read(cut))
                    .isInstanceOf(BadFileException.class)
                    .hasMessageStartingWith("is cut");
            byte[] changed = whole.clone();
            changed[at] ^= 1;
            assertThatThrownBy(() -> read(changed)).isInstanceOf(BadFileException.class);
        }
    }

    @Test
    void aStringThatNoNodeTakesIsSkippedWithoutItsMemory() throws IOException {
        // A list whose second element would have a GiB when it is decompressed.
        String hex = "01016c03" + "0161" + "c301804000000000" + "0163" + "00016b0176";
        RdbFile file = RdbFile.open(new ByteArrayInputStream(file("REDIS0009", hex + NO_CHECKSUM)));
        assertThat(file.next()).isEqualTo(key(0, "l", 0, Kind.LIST));
        assertThat(file.readValue(0, _ -> {})).isEqualTo(new ValueSize(1, 1, 1 << 30, false));
        assertThat(file.next()).isEqualTo(key(0, "k", 0, Kind.STRING));
        assertThat(file.readValue(0, _ -> {})).isEqualTo(new ValueSize(1, 1, 1, true));
    }

    @Test
    void whatKeyDbAddsIsNamed() throws IOException {
        String expiry = "fa" + text("keydb-subexpire-key") + "0166" + "fa" + text("keydb-subexpire-when") + "0139";
        String cron = "40016a" + "0173" + "00".repeat(16) + "01016b" + "00";
        assertThat(read(file("REDIS0009", "0201680101" + "66" + expiry + expiry + cron + NO_CHECKSUM)))
                .containsExactly(
                        key(0, "h", 0, Kind.SET),
                        Element.member(Bytes.utf8("f")),
                        new RdbItem.MemberExpiries(0, Bytes.utf8("h")),
                        new RdbItem.ForeignKey(0, Bytes.utf8("j"), "cron"));
    }

    private static String text(String text) {
        return "%02x".formatted(text.length())
                + HexFormat.of().formatHex(Bytes.utf8(text).array());
    }

    @ParameterizedTest
    @CsvSource({
        "REDIS0009, 1e, type 30, Dragonfly",
        "REDIS0009, c9, opcode 201, Dragonfly",
        "REDIS0008, 06, type 6, Redis 4.0",
        "REDIS0010, f6, opcode 246, Redis 7.0",
        "REDIS0012, 17, type 23, Redis 7.4",
        "REDIS0015, 1e, type 30, Redis after 8.8",
        "VALKEY081, 17, type 23, Valkey after 9.1",
        "REDIS0011, 6b, type 107, a fork"
    })
    void anUnknownCodeIsNamedWithItsLikelySource(String header, String code, String name, String source) {
        assertThatThrownBy(() -> read(file(header, "00016b0176" + code + NO_CHECKSUM)))
                .isInstanceOf(BadFileException.class)
                .hasMessageContainingAll(name + " at byte 14, after the key k", source)
                .hasMessageNotContaining("damage");
    }
}
