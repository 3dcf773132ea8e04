package io.dotkv.fuzz;

import static io.dotkv.fuzz.FuzzSteps.call;
import static io.dotkv.fuzz.FuzzSteps.kind;
import static io.dotkv.fuzz.FuzzSteps.method;
import static io.dotkv.fuzz.FuzzSteps.object;
import static io.dotkv.fuzz.FuzzSteps.rest;

import com.google.common.hash.Hashing;
import com.google.common.io.ByteSource;
import com.google.protobuf.Message;
import com.google.protobuf.Timestamp;
import com.google.protobuf.util.JsonFormat;
import com.google.protobuf.util.Timestamps;
import io.dotkv.client.admin.backup.BackupListener;
import io.dotkv.client.admin.backup.BackupStore;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.proto.backup.v1.BackupManifest;
import io.dotkv.proto.backup.v1.BackupRow;
import io.dotkv.proto.backup.v1.RestoreRowsRequest;
import io.dotkv.replication.backup.grpc.RestorableRows;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.zip.GZIPOutputStream;

/** Targets for backups: chains of manifests with their partition files, rows to restore, and tar archives. */
final class BackupInputs {
    private static final Method ROWS = method("replication.backup.grpc.BackupCodec", "decode", List.class);
    private static final Method CHECKSUM = method("client.admin.backup.BackupStore", "checksumOf");
    private static final int BLOCK_BYTES = 512;
    private static final int TAR_CHECKSUM_AT = 148;

    private BackupInputs() {}

    static void decode(byte[] input) throws Exception {
        MessageInput source = new MessageInput(rest(input));
        switch (kind(input)) {
            case 0 -> restore(rows(source));
            case 1 -> archive(rest(input));
            default -> verify(List.of(manifest(source), manifest(source)), rows(source));
        }
    }

    /** The service refuses rows for these two exceptions. Elsewhere they are findings. */
    private static void restore(List<BackupRow> rows) throws Exception {
        try {
            call(ROWS, null, rows);
        } catch (MalformedException | IllegalArgumentException refused) {
            throw new IOException(refused);
        }
    }

    private static List<BackupRow> rows(MessageInput source) {
        return ((RestoreRowsRequest) source.message(RestoreRowsRequest.getDefaultInstance())).getRowsList();
    }

    private static BackupManifest.Builder manifest(MessageInput source) {
        return ((BackupManifest) source.message(BackupManifest.getDefaultInstance())).toBuilder();
    }

    /** Verifies backups that have these rows in each partition, and correct checksums. */
    static void verify(List<BackupManifest.Builder> manifests, List<BackupRow> rows) throws Exception {
        ByteArrayOutputStream packed = new ByteArrayOutputStream();
        try (GZIPOutputStream out = new GZIPOutputStream(packed)) {
            for (BackupRow row : rows) {
                row.writeDelimitedTo(out);
            }
        }
        ByteSource partition = ByteSource.wrap(packed.toByteArray());
        String hash = partition.hash(Hashing.sha256()).toString();
        Map<String, ByteSource> files = new TreeMap<>();
        for (int index = 0; index < manifests.size(); index++) {
            BackupManifest.Builder manifest = manifests.get(index);
            manifest.getPartitionsBuilderList().forEach(each -> each.setSha256(hash));
            String json = JsonFormat.printer().print((Message) withValidTimes(manifest.build()));
            String name = "backup-00000" + (index + 1) + "/manifest";
            files.put(name + ".json", ByteSource.wrap(Bytes.utf8(json).array()));
            files.put(
                    name + ".sha256",
                    ByteSource.wrap(
                            Bytes.utf8((String) call(CHECKSUM, null, json)).array()));
        }
        Function<String, Optional<ByteSource>> find =
                name -> Optional.ofNullable(name.endsWith(".gz") ? partition : files.get(name));
        BackupStore store = (BackupStore)
                object("client.admin.backup.BackupStore", Path.of("backups"), files.keySet().stream(), find);
        store.chain(0).verify(RestorableRows::refusalOf, BackupListener.NONE);
    }

    /** An invalid time cannot be printed as JSON. */
    private static Object withValidTimes(Object value) {
        return switch (value) {
            case Timestamp time -> Timestamps.isValid(time) ? time : Timestamps.EPOCH;
            case List<?> items ->
                items.stream().map(BackupInputs::withValidTimes).toList();
            case Message message -> {
                Message.Builder copy = message.toBuilder();
                message.getAllFields().forEach((field, each) -> copy.setField(field, withValidTimes(each)));
                yield copy.build();
            }
            default -> value;
        };
    }

    /** The first header gets its checksum. */
    private static void archive(byte[] input) throws IOException {
        byte[] tar = Arrays.copyOf(input, input.length + 4 * BLOCK_BYTES);
        Arrays.fill(tar, TAR_CHECKSUM_AT, TAR_CHECKSUM_AT + 8, (byte) ' ');
        int sum = IntStream.range(0, BLOCK_BYTES).map(at -> tar[at] & 0xff).sum();
        System.arraycopy(Bytes.utf8(String.format(Locale.ROOT, "%06o\0", sum)).array(), 0, tar, TAR_CHECKSUM_AT, 7);
        Path file = Files.write(Files.createTempFile("backup", ".tar"), tar);
        try {
            BackupStore.open(file).chain(0);
        } finally {
            Files.delete(file);
        }
    }
}
