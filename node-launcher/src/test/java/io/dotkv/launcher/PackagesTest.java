package io.dotkv.launcher;

import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toCollection;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A name is one thing, and packages know each other one way only. */
class PackagesTest {
    private static final JavaClasses EVERYTHING = MainCode.ALL.that(DescribedPredicate.describe(
            "not generated", type -> !type.getPackageName().startsWith("io.dotkv.proto")));

    private static Stream<JavaClass> topLevel() {
        return EVERYTHING.stream()
                .filter(JavaClass::isTopLevelClass)
                .filter(type -> !type.getSimpleName().equals("package-info"));
    }

    @Test
    void packagesHaveNoCycles() {
        slices().matching("io.dotkv.(**)").should().beFreeOfCycles().check(EVERYTHING);
    }

    /** The client library and the node see nothing of each other, so each has names of its own. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aNameIsOneType(boolean ofTheLibrary) {
        Map<String, Set<String>> types = topLevel()
                .filter(type -> type.getPackageName().startsWith("io.dotkv.client") == ofTheLibrary)
                .collect(groupingBy(
                        JavaClass::getSimpleName,
                        TreeMap::new,
                        mapping(JavaClass::getName, toCollection(TreeSet::new))));
        assertThat(types).allSatisfy((name, its) -> assertThat(its).hasSize(1));
    }
}
