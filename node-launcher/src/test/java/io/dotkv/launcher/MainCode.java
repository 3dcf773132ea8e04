package io.dotkv.launcher;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;

/** The classes of all modules without those of tests, for tests of the structure. */
final class MainCode {
    /** Without the generated classes of the protos. */
    static final JavaClasses ALL = new ClassFileImporter()
            .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
            .withImportOption(location -> !location.contains("-tests.jar") && !location.contains("/io/dotkv/proto/"))
            .importPackages("io.dotkv");

    private MainCode() {}
}
