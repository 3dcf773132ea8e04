package io.dotkv.launcher.backup;

import com.google.common.hash.Hashing;
import com.google.common.io.ByteSource;
import com.google.common.io.MoreFiles;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.util.JsonFormat;
import io.dotkv.proto.backup.v1.BackupManifest;
import io.dotkv.proto.backup.v1.PartitionManifest;
import java.io.EOFException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipException;

/**
 * Reads the backups in a folder or a tar file. Each has a number, and is complete when it has a manifest. Any thread.
 */
public final class BackupStore {
    static final int FORMAT = 1;
    static final String MANIFEST = "manifest.json";
    static final String CHECKSUM = "manifest.sha256";
    private static final int MAX_MANIFEST_BYTES = 64 << 20;
    private static final Pattern NAME = Pattern.compile("backup-(\\d{6})(/.*)?");

    private final Path path;
    private final Function<String, Optional<ByteSource>> files;
    private final List<Integer> numbers;

    /** A complete backup. */
    public record Backup(int number, BackupManifest manifest) {
        /** The sum over its partitions. */
        public long sum(ToLongFunction<PartitionManifest> figure) {
            return manifest.getPartitionsList().stream().mapToLong(figure).sum();
        }
    }

    private BackupStore(Path path, Stream<String> names, Function<String, Optional<ByteSource>> files) {
        this.path = path;
        this.files = files;
        this.numbers = names.map(NAME::matcher)
                .filter(Matcher::matches)
                .map(name -> Integer.valueOf(name.group(1)))
                .distinct()
                .sorted()
                .toList();
    }

    public static BackupStore open(Path path) throws IOException {
        if (Files.notExists(path)) {
            throw new BackupException(path + " does not exist.");
        } else if (Files.exists(path.resolve(CHECKSUM))) {
            throw new BackupException(path + " is one backup. Name the folder that contains it.");
        } else if (!Files.isDirectory(path)) {
            Map<String, ByteSource> entries = TarFile.read(path);
            return new BackupStore(path, entries.keySet().stream(), name -> Optional.ofNullable(entries.get(name)));
        }
        return new BackupStore(
                path,
                MoreFiles.listFiles(path).stream().map(file -> String.valueOf(file.getFileName())),
                name -> Optional.of(path.resolve(name)).filter(Files::exists).map(MoreFiles::asByteSource));
    }

    static String nameOf(int number, String file) {
        return String.format(Locale.ROOT, "backup-%06d/%s", number, file);
    }

    static String partitionFile(int partition) {
        return String.format(Locale.ROOT, "%05d.rows.gz", partition);
    }

    /** The line that {@code sha256sum} writes for a manifest. */
    static String checksumOf(String manifest) {
        return Hashing.sha256().hashString(manifest, StandardCharsets.UTF_8) + "  " + MANIFEST + "\n";
    }

    /** Of all backups, ascending. */
    public List<Integer> numbers() {
        return numbers;
    }

    public boolean isComplete(int number) {
        return files.apply(nameOf(number, MANIFEST)).isPresent();
    }

    /** The number of the newest complete backup; 0 if there is none. */
    public int newest() {
        return numbers.reversed().stream().filter(this::isComplete).findFirst().orElse(0);
    }

    /** The highest number, also of an incomplete backup; 0 if there is none. */
    public int last() {
        return numbers.isEmpty() ? 0 : numbers.getLast();
    }

    /** Reads and checks the manifest of a backup; with 0, of the newest. */
    public Backup backup(int wanted) throws IOException {
        int number = wanted == 0 ? newest() : wanted;
        if (!isComplete(number)) {
            throw new BackupException(path + " has no complete backup" + (wanted == 0 ? "." : " " + wanted + "."));
        }
        String json = text(number, MANIFEST);
        if (!checksumOf(json).equals(text(number, CHECKSUM))) {
            throw damaged(number, MANIFEST, "its checksum is wrong");
        }
        BackupManifest.Builder manifest = BackupManifest.newBuilder();
        try {
            JsonFormat.parser().ignoringUnknownFields().merge(json, manifest);
        } catch (InvalidProtocolBufferException e) {
            throw damaged(number, MANIFEST, "it cannot be decoded");
        }
        if (manifest.getFormat() != FORMAT) {
            throw new BackupException("backup " + number + " has format " + manifest.getFormat()
                    + ". Use the version of DotKV that wrote it.");
        } else if (manifest.getPartitionsCount() != manifest.getSource().getPartitions()) {
            throw damaged(number, MANIFEST, "it lacks partitions");
        }
        return new Backup(number, manifest.build());
    }

    /** A backup and those that it continues, the newest first. */
    public List<Backup> chain(int wanted) throws IOException {
        List<Backup> chain = new ArrayList<>(List.of(backup(wanted)));
        while (!chain.getLast().manifest.getParentId().isEmpty()) {
            Backup child = chain.getLast();
            Backup parent = isComplete(child.number - 1) ? backup(child.number - 1) : child;
            if (parent.number >= child.number
                    || parent.manifest.getPartitionsCount() != child.manifest.getPartitionsCount()
                    || !parent.manifest.getId().equals(child.manifest.getParentId())) {
                throw new BackupException("backup " + child.number + " is incremental, and " + path
                        + " lacks the backup that it continues.");
            }
            chain.add(parent);
        }
        return chain;
    }

    /** Compares the files of a partition with their checksums. */
    void check(List<Backup> chain, int partition) throws IOException {
        for (Backup backup : chain) {
            String sha256 = file(backup.number, partitionFile(partition))
                    .hash(Hashing.sha256())
                    .toString();
            if (!sha256.equals(backup.manifest.getPartitions(partition).getSha256())) {
                throw damaged(backup.number, partitionFile(partition), "its checksum is wrong");
            }
        }
    }

    /** The same, and reads the rows as a restore does. Returns their number. */
    public long verify(List<Backup> chain, int partition) throws IOException {
        check(chain, partition);
        long count = 0;
        try (BackupCursor rows = rows(chain, partition)) {
            while (rows.next() != null) {
                count++;
            }
        } catch (InvalidProtocolBufferException | ZipException | EOFException e) {
            throw damaged(
                    chain.getFirst().number,
                    partitionFile(partition),
                    "it, or a file that it continues, cannot be decoded (" + e.getMessage() + ")");
        }
        if (count != chain.getFirst().manifest.getPartitions(partition).getRows()) {
            throw damaged(chain.getFirst().number, partitionFile(partition), "it has a wrong number of rows");
        }
        return count;
    }

    /** The rows of a partition at the newest backup of a chain; none for an empty chain. */
    BackupCursor rows(List<Backup> chain, int partition) throws IOException {
        List<ByteSource> sources = new ArrayList<>();
        for (Backup backup : chain) {
            sources.add(file(backup.number, partitionFile(partition)));
        }
        return new BackupCursor(sources);
    }

    private String text(int number, String name) throws IOException {
        ByteSource file = file(number, name);
        if (file.slice(0, MAX_MANIFEST_BYTES + 1L).size() > MAX_MANIFEST_BYTES) {
            throw damaged(number, name, "it has more than 64 MiB");
        }
        return file.asCharSource(StandardCharsets.UTF_8).read();
    }

    private ByteSource file(int number, String name) throws BackupException {
        return files.apply(nameOf(number, name)).orElseThrow(() -> damaged(number, name, "it is missing"));
    }

    private BackupException damaged(int number, String name, String why) {
        return new BackupException(nameOf(number, name) + " in " + path + " is damaged: " + why
                + ". Use another copy, or create a full backup.");
    }
}
