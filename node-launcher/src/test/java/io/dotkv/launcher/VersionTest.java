package io.dotkv.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.Feature;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** A build has one version, which no release has. */
final class VersionTest {
    private final String version =
            found("pom.xml", "(?m)^  <version>(.*)</version>").iterator().next();

    private static Set<String> found(String file, String regex) {
        return Repository.all(Pattern.compile(regex), Repository.text(Repository.ROOT.resolve(file)));
    }

    @Test
    void noReleaseHasOrPrintsThisVersion() {
        List<List<String>> rows = Repository.rows("../operate/upgrade.md", "release");
        for (String commit : found("system-tests/releases/list", "(\\w+)")) {
            assertThat(rows)
                    .filteredOn(row -> row.get(1).equals("`" + commit + "`"))
                    .as("the row of %s in the upgrade notes; raise the version after a release", commit)
                    .singleElement()
                    .matches(row ->
                            !row.getFirst().equals(version) && !row.get(2).matches("`" + version + "[ `].*"));
        }
        assertThat(rows.getFirst().get(2)).startsWith("`" + version);
    }

    @Test
    void theFormatOfThisBuildHasAllFeaturesAndIsThatOfTheUpgradeNotes() {
        assertThat(Feature.values()).allMatch(feature -> feature.isIn(Feature.CURRENT_FORMAT));
        assertThat(Repository.rows("../operate/upgrade.md", "release")
                        .getFirst()
                        .get(3))
                .isEqualTo(String.valueOf(Feature.CURRENT_FORMAT));
    }

    @Test
    void allPackagesAndPagesHaveThisVersion() {
        assertThat(found("packaging/helm/dotkv/Chart.yaml", "(?m)^(?:version|appVersion): (.*)"))
                .containsExactly(version);
        assertThat(found("clients/python/pyproject.toml", "(?m)^version = \"(.*)\""))
                .containsExactly(version.replace("-SNAPSHOT", ".dev0"));
        assertThat(found("docs/operate/install.md", "dotkv[-_:](\\d[\\d.]+(?:-SNAPSHOT)?)"))
                .containsExactly(version);
        Pattern dependency =
                Pattern.compile("io\\.dotkv</groupId>\\s*<artifactId>[^<]*</artifactId>\\s*<version>(\\d+\\.[^<]*)");
        assertThat(Repository.files(
                        file -> file.endsWith("pom.xml") || file.toString().endsWith(".md")))
                .allSatisfy(file -> assertThat(Repository.all(dependency, Repository.text(file)))
                        .isSubsetOf(version));
    }
}
