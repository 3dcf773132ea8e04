package io.dotkv.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** What a release wrote; {@code releases/README.md} describes the files. */
record Release(String commit) {
    /** The names of the sources of parameterized tests. */
    static final String ALL = "io.dotkv.acceptance.Release#all";

    static final String SINCE_SECOND = "io.dotkv.acceptance.Release#sinceSecond";

    static final String SINCE_THIRD = "io.dotkv.acceptance.Release#sinceThird";

    static final String SINCE_FIFTH = "io.dotkv.acceptance.Release#sinceFifth";

    static final String LAST = "io.dotkv.acceptance.Release#lastOrAll";

    private static final Path FOLDER = Path.of("releases");

    /** The oldest first. */
    static List<Release> all() {
        return lines(FOLDER.resolve("list")).stream().map(Release::new).toList();
    }

    /** Those that have backups, strict keys and users. */
    static List<Release> sinceSecond() {
        return all().stream().skip(1).toList();
    }

    /** Those that have three engines, collections, the Redis port, HTTP and client libraries. */
    static List<Release> sinceThird() {
        return all().stream().skip(2).toList();
    }

    /** Those that have a dump in RDB, and the folders of a cluster of two regions. */
    static List<Release> sinceFifth() {
        return all().stream().skip(4).toList();
    }

    /** The only one that has the folders of a home that was killed with tentative programs. */
    static Release sixth() {
        return all().get(5);
    }

    /** Those that have the folders of nodes that were killed with undecided batches. */
    static List<Release> sinceSeventh() {
        return all().stream().skip(6).toList();
    }

    /** Whether its transcripts import and check files of Redis. */
    boolean hasTransfers() {
        return sinceFifth().contains(this);
    }

    /** Whether its data folder has event files and a journal. A folder without them gets them by a migration. */
    boolean hasJournal() {
        return all().indexOf(this) >= 2;
    }

    /** Whether it has sixteen databases, streams and functions. Its secured node is in a region. */
    boolean hasDatabasesAndRegions() {
        return all().indexOf(this) >= 3;
    }

    /** A release runs all commands of those before it. So the short form takes only the last one. */
    static List<Release> lastOrAll() {
        return Program.SOAK ? all() : List.of(all().getLast());
    }

    boolean hasRedis() {
        return sinceThird().contains(this);
    }

    /** The first release conflicts with the second in the points that {@code docs/operate/upgrade.md} lists. */
    boolean isFirst() {
        return equals(all().getFirst());
    }

    Path file(String name) {
        return FOLDER.resolve(commit).resolve(name);
    }

    List<String> lines(String name) {
        return lines(file(name));
    }

    private static List<String> lines(Path file) {
        try {
            return Files.readAllLines(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Unpacks an archive into a new folder. */
    Path unpack(String name, Path into) throws IOException {
        Files.createDirectories(into);
        Process tar = new ProcessBuilder("tar", "-xzf", file(name).toString(), "-C", into.toString()).start();
        assertThat(Program.waitFor(tar)).as("the exit code of tar").isZero();
        return into;
    }

    @Override
    public String toString() {
        return commit;
    }
}
