package io.dotkv.launcher;

import static io.dotkv.launcher.Repository.ROOT;
import static io.dotkv.launcher.Repository.all;
import static io.dotkv.launcher.Repository.files;
import static io.dotkv.launcher.Repository.text;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** What documents name is there: types, files and headings behind links, and targets of make. */
class DocumentsTest {
    private static final Pattern DECLARED = Pattern.compile("\\b(?:class|record|interface|enum)\\s+([A-Z]\\w*)");
    private static final Pattern IN_PROTOS = Pattern.compile("\\b(?:message|service|rpc|enum)\\s+([A-Z]\\w*)");
    private static final Pattern FENCED = Pattern.compile("```.*?```", Pattern.DOTALL);
    private static final Pattern NAMED = Pattern.compile("`([A-Z][a-z]+[A-Z]\\w*)(?:[.#(][^`]*)?`");
    private static final Pattern LINK = Pattern.compile("\\]\\(([^):\\s]+)\\)");
    private static final Pattern PAGE = Pattern.compile("(?<![\\w/])(?:\\.\\./)*(docs/[\\w/-]+\\.md(?:#[\\w-]+)?)");
    private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.*)");
    private static final Pattern SOURCE =
            Pattern.compile(".*(\\.(java|proto|md|py|sh|js|go|json|xml|ya?ml|properties)|/Makefile|/Dockerfile)");
    private static final Pattern MAKE = Pattern.compile("\\bmake ([a-z][a-z-]*)");
    private static final Pattern TARGET = Pattern.compile("(?m)^([a-z][a-z -]*):");

    /** Of gRPC, go-redis, Lettuce and the JDK. */
    private static final Set<String> OF_OTHERS = Set.of(
            "BadRequest",
            "DialTimeout",
            "ErrorInfo",
            "EventSource",
            "MasterReplica",
            "OutOfMemoryError",
            "ReadTimeout",
            "RetryInfo",
            "ServiceLoader");

    private static List<Path> documents() {
        return files(path -> path.toString().endsWith(".md"));
    }

    private static String prose(Path document) {
        return FENCED.matcher(text(document)).replaceAll("");
    }

    /** Whether a link in a document leads to a file, and to the heading after its {@code #}. */
    private static boolean resolves(Path document, String link) {
        String[] parts = link.split("#", 2);
        Path target = parts[0].isEmpty() ? document : document.resolveSibling(parts[0]);
        if (parts.length == 1 || !Files.isRegularFile(target)) {
            return Files.exists(target);
        }
        return all(HEADING, prose(target)).stream()
                .map(heading -> heading.toLowerCase(Locale.ROOT).replaceAll("[^\\w -]", ""))
                .anyMatch(heading -> heading.replace(' ', '-').equals(parts[1]));
    }

    @Test
    void namedTypesExist() {
        Set<String> known = new TreeSet<>(OF_OTHERS);
        files(path -> path.toString().endsWith(".java")).forEach(file -> known.addAll(all(DECLARED, text(file))));
        files(path -> path.toString().endsWith(".proto")).forEach(file -> known.addAll(all(IN_PROTOS, text(file))));
        List<String> unknown = new ArrayList<>();
        for (Path document : documents()) {
            for (String name : all(NAMED, prose(document))) {
                if (!known.contains(name)) {
                    unknown.add(name + " in " + ROOT.relativize(document));
                }
            }
        }
        assertThat(unknown).isEmpty();
    }

    @Test
    void linkedFilesAndHeadingsExist() {
        List<String> broken = new ArrayList<>();
        for (Path document : documents()) {
            for (String link : all(LINK, prose(document))) {
                if (!resolves(document, link)) {
                    broken.add(link + " in " + ROOT.relativize(document));
                }
            }
        }
        assertThat(broken).isEmpty();
    }

    /** The navigation of the site has the same pages. Decisions have an index of their own. */
    @Test
    void everyPageOfTheManualIsListed() {
        Path index = ROOT.resolve("docs/README.md");
        Path decisions = ROOT.resolve("docs/internals/decisions/README.md");
        Set<Path> listed = new TreeSet<>(Set.of(index));
        for (Path list : List.of(index, ROOT.resolve("docs/guide/redis.md"), decisions)) {
            all(LINK, text(list)).forEach(link -> listed.add(list.resolveSibling(link)));
        }
        assertThat(documents())
                .filteredOn(page -> page.startsWith(index.getParent()) && !listed.contains(page))
                .isEmpty();
    }

    @Test
    void pagesThatSourcesNameExist() {
        List<String> broken = new ArrayList<>();
        for (Path source : files(DocumentsTest::isSource)) {
            for (String page : all(PAGE, text(source))) {
                if (!resolves(ROOT.resolve("README.md"), page)) {
                    broken.add(page + " in " + ROOT.relativize(source));
                }
            }
        }
        assertThat(broken).isEmpty();
    }

    /** Scripts have no suffix. */
    private static boolean isSource(Path file) {
        return SOURCE.matcher(file.toString()).matches()
                || (Files.isExecutable(file) && !file.getFileName().toString().contains("."));
    }

    @Test
    void namedTargetsOfMakeExist() {
        Set<String> targets = new TreeSet<>();
        all(TARGET, text(ROOT.resolve("Makefile"))).forEach(line -> targets.addAll(List.of(line.split(" "))));
        List<String> unknown = new ArrayList<>();
        for (Path document : documents()) {
            for (String line : all(Pattern.compile("`([^`\\n]*)`"), text(document))) {
                all(MAKE, line).stream()
                        .filter(target -> !targets.contains(target))
                        .forEach(target -> unknown.add("make " + target + " in " + ROOT.relativize(document)));
            }
        }
        assertThat(unknown).isEmpty();
    }
}
