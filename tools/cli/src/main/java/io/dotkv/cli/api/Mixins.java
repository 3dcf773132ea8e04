package io.dotkv.cli.api;

import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;

/** Finds the groups of options that a command has. */
public final class Mixins {
    private Mixins() {}

    /** The first of this type among those of the command, and those that these have. */
    public static <T> Optional<T> find(CommandSpec command, Class<T> type) {
        return all(command)
                .map(CommandSpec::userObject)
                .filter(type::isInstance)
                .map(type::cast)
                .findFirst();
    }

    private static Stream<CommandSpec> all(CommandSpec command) {
        return command.mixins().values().stream().flatMap(mixin -> Stream.concat(Stream.of(mixin), all(mixin)));
    }
}
