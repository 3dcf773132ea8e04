package io.dotkv.client.admin.backup;

import com.google.common.collect.Lists;
import com.google.common.hash.Hashing;
import com.google.common.io.ByteSource;
import com.google.common.io.MoreFiles;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.util.JsonFormat;
import io.dotkv.proto.backup.v1.BackupManifest;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Reads the backups in a folder or a tar file, without a cluster. Each has a number, and is complete when it has a
 * manifest. Any thread.
 */
public final class BackupStore {
    static final int FORMAT = 1;

    /** Of a backup with large collections, whose rows a program that knows only the first would misread. */
    static final int FORMAT_OF_COLLECTIONS = 2;

    /** Of a backup with further databases, streams, functions or float increments. */
    static final int FORMAT_OF_REDIS_FAMILIES = 3;

    /** The highest format that this client knows. */
    static final int LATEST_FORMAT = 5;

    static final String MANIFEST = "manifest.json";
    static final String CHECKSUM = "manifest.sha256";
    private static final int MAX_MANIFEST_BYTES = 64 << 20;
    private static final Pattern SHA_256 = Pattern.compile("[0-9a-f]{64}");
    private static final Pattern NAME = Pattern.compile("backup-(\\d{6})(/.*)?");

    private final Path path;
    private final Function<String, Optional<ByteSource>> files;
    private final List<Integer> numbers;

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

    /** @throws BackupException if the path is neither a folder of backups nor a tar file */
    public static BackupStore open(Path path) throws IOException {
        if (Files.notExists(path)) {
            throw new BackupException(path + " does not exist.");
        } else if (Files.exists(path.resolve(CHECKSUM))) {
            throw new BackupException(path + " is one backup. Name the folder that contains it.");
        } else if (BackupStream.isIn(path)) {
            throw new BackupException(path + " is a backup stream, which can only be shown, verified and restored.");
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
        return Lists.reverse(numbers).stream()
                .filter(this::isComplete)
                .findFirst()
                .orElse(0);
    }

    /** The highest number, also of an incomplete backup; 0 if there is none. */
    public int last() {
        return numbers.isEmpty() ? 0 : numbers.get(numbers.size() - 1);
    }

    /** Reads and checks the manifest of a backup; with 0, of the newest. */
    public Backup backup(int number) throws IOException {
        return read(number).summary();
    }

    /**
     * The time up to which a backup has the Redis commands of its region; with 0, of the newest. Empty if its
     * partitions were read at different moments.
     */
    public Optional<Instant> instant(int number) throws IOException {
        return read(number).instant();
    }

    /** The partitions of a backup, in order; with 0, of the newest. */
    public List<BackupPartition> partitions(int number) throws IOException {
        return read(number).partitions();
    }

    /**
     * The whole manifest of a backup, for display; with 0, of the newest. It is a tree of maps, lists, numbers, truth
     * values and text, with the names of the fields of {@code BackupManifest} in the JSON of the API.
     */
    public Map<String, Object> manifest(int number) throws IOException {
        return read(number).tree();
    }

    /** A backup with those that it continues; with 0, the newest. Reads all their files, to check the checksums. */
    public BackupChain chain(int number) throws IOException {
        return BackupChain.of(this, number);
    }

    StoredBackup read(int wanted) throws IOException {
        int number = wanted == 0 ? newest() : wanted;
        if (!isComplete(number)) {
            throw new BackupException(path + " has no complete backup" + (wanted == 0 ? "." : " " + wanted + "."));
        }
        String json = text(number, MANIFEST);
        Matcher checksum = SHA_256.matcher(text(number, CHECKSUM).toLowerCase(Locale.ROOT));
        if (!checksum.find()) {
            throw damaged(number, CHECKSUM, "it holds no checksum");
        } else if (Stream.of(json, json.stripTrailing() + "\n")
                .noneMatch(form -> checksumOf(form).startsWith(checksum.group()))) {
            // The second form is the written one, if a transfer as text has changed the end of its only line.
            throw damaged(number, MANIFEST, "its checksum is wrong");
        }
        BackupManifest.Builder manifest = BackupManifest.newBuilder();
        try {
            JsonFormat.parser().ignoringUnknownFields().merge(json, manifest);
        } catch (InvalidProtocolBufferException e) {
            throw damaged(number, MANIFEST, "it cannot be decoded");
        }
        if (manifest.getFormat() < FORMAT || manifest.getFormat() > LATEST_FORMAT) {
            throw new BackupException("backup " + number + " has format " + manifest.getFormat()
                    + ". Use the version of DotKV that wrote it.");
        } else if (manifest.getPartitionsCount() != manifest.getSource().getPartitions()) {
            throw damaged(number, MANIFEST, "it lacks partitions");
        }
        return new StoredBackup(number, manifest.build());
    }

    /** The backup that an incremental one continues. */
    StoredBackup parentOf(StoredBackup child) throws IOException {
        StoredBackup parent = isComplete(child.number() - 1) ? read(child.number() - 1) : child;
        if (parent.number() >= child.number()
                || parent.manifest().getPartitionsCount() != child.manifest().getPartitionsCount()
                || !parent.manifest().getId().equals(child.manifest().getParentId())) {
            throw new BackupException("backup " + child.number() + " is incremental, and " + path
                    + " lacks the backup that it continues.");
        }
        return parent;
    }

    private String text(int number, String name) throws IOException {
        ByteSource file = file(number, name);
        if (file.slice(0, MAX_MANIFEST_BYTES + 1L).size() > MAX_MANIFEST_BYTES) {
            throw damaged(number, name, "it has more than 64 MiB");
        }
        return file.asCharSource(StandardCharsets.UTF_8).read();
    }

    ByteSource file(int number, String name) throws BackupException {
        return files.apply(nameOf(number, name)).orElseThrow(() -> damaged(number, name, "it is missing"));
    }

    BackupException damaged(int number, String name, String why) {
        return new BackupException(nameOf(number, name) + " in " + path + " is damaged: " + why
                + ". Use another copy, or create a full backup.");
    }
}
