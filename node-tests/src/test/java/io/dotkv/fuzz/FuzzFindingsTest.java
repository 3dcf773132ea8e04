package io.dotkv.fuzz;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dotkv.cli.input.BadLine;
import io.dotkv.cli.option.InstantConverter;
import io.dotkv.client.data.Bytes;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.proto.backup.v1.BackupManifest;
import io.dotkv.proto.backup.v1.PartitionManifest;
import io.dotkv.transfer.Format;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Defects that the fuzzer found, or that showed while its targets were written. */
class FuzzFindingsTest {
    @ParameterizedTest
    @ValueSource(strings = {"00010100", "01000100", "01010000", "010101ffffffffff01"})
    void aWriteRecordWithImpossibleDotsIsMalformed(String nodeBootFirstLength) {
        byte[] input = HexFormat.of().parseHex("0164016b01" + nodeBootFirstLength + "00");

        assertThatThrownBy(() -> StoredInputs.storageRecord(input)).isInstanceOf(MalformedException.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"2030-31-01T12:00:00Z", "2030-02-30T12:00:00Z"})
    void anImpossibleDateIsNotTakenForAnother(String time) {
        assertThatThrownBy(() -> new InstantConverter().convert(time)).hasMessageContaining("is not a time");
    }

    @Test
    void anImpossibleExpiryInALoadedLineIsRefused() throws BadLine {
        String line = """
        {"key":"k","content":{"map":{"fields":{"expiresAt":{"flag":{},\
        "expiries":[{"type":"FLAG","expiresAt":"2030-02-28T12:00:00+01:00"}]}}}}}""";

        assertThat(Format.JSONL.read(Bytes.of(line)).hasTypes()).isTrue();
        assertThatThrownBy(() -> Format.JSONL.read(Bytes.of(line.replace("28", "30"))))
                .hasMessageContaining("is not a time");
    }

    @Test
    void repeatedByteOrderMarksDoNotExhaustTheMemory() throws Exception {
        assertThat(FuzzTarget.LOAD_FILE.accepts(("\ufeff".repeat(1000) + "k\tv").getBytes(StandardCharsets.UTF_8)))
                .isFalse();
    }

    @Test
    void aHeaderWhoseFirstByteIsAPaddedNumberDoesNotExhaustTheMemory() throws Exception {
        byte[] header =
                HexFormat.of().parseHex("8100010000003dfd0000450505055a0505010505050505ffffff7f000000000501020242");

        assertThat(FuzzTarget.PAGED_STRING.accepts(header)).isFalse();
    }

    @Test
    void nestedCompressionDoesNotExhaustTheMemory() throws Exception {
        byte[] input = {'k', '\t', 'v'};
        for (int layer = 0; layer < 300; layer++) {
            ByteArrayOutputStream packed = new ByteArrayOutputStream();
            try (GZIPOutputStream out = new GZIPOutputStream(packed)) {
                out.write(input);
            }
            input = packed.toByteArray();
        }

        assertThat(FuzzTarget.LOAD_FILE.accepts(input)).isFalse();
    }

    @Test
    void aBackupDoesNotContinueOneWithFewerPartitions() {
        BackupManifest.Builder parent = BackupManifest.newBuilder().setFormat(1).setId("a");
        BackupManifest.Builder child = BackupManifest.newBuilder().setFormat(1).setParentId("a");
        child.addPartitions(PartitionManifest.getDefaultInstance())
                .getSourceBuilder()
                .setPartitions(1);

        assertThatThrownBy(() -> BackupInputs.verify(List.of(parent, child), List.of()))
                .hasMessageContaining("lacks the backup that it continues");
    }

    @Test
    void aTextInTheRegisterThatIsNotUtf8IsMalformed() {
        String id = "61033199" + "a3".repeat(94);
        byte[] input =
                HexFormat.of().parseHex("0102016101" + id + "a3a3a3a30210aaa2029c78bb360004f4423394edb5d62b000000");

        assertThatThrownBy(() -> StoredInputs.register(input)).hasMessage("a text is not UTF-8");
    }

    @Test
    void aNegativeVersionOfAFallbackIsMalformed() {
        byte[] input = Base64.getMimeDecoder().decode("""
        AwMAq6urq6urq6urq6qrq6urqyAAAAAAAgAAAQAAAAAAAAAAAAAAAAAAAAQAAAAAAAAAAAQEAgFiAgEDJAMAAAAAAAAAAAAAAAAA
        AAAAAAEBAAFjAwEDYy0wAAAAAAMAAAAoAAAAAAAAAAABA2EtMQABAgMBAgMDAgMBAwMBAgMBAgMDAWEBA2EtMgFiAQNiLTEBYwED
        Yy0xAAAAAwABqoqGPQECxKeS3OuN2v/wAQ==
        """);

        assertThatThrownBy(() -> StoredInputs.register(input))
                .isInstanceOf(MalformedException.class)
                .hasMessageContaining("is a fallback since version -");
    }
}
