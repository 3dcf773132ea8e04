package io.dotkv.acceptance;

import java.lang.reflect.Method;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * What the command line on the class path offers, one fact a line. An addition to the program only adds facts.
 *
 * <p>{@code releases/record} runs this file with the jars of a release, so it uses nothing but picocli, and finds the
 * program by reflection.
 */
final class CommandLineFacts {
    private static final int MOST_ARGUMENTS = 4;

    private final SortedSet<String> facts = new TreeSet<>();

    private CommandLineFacts() {}

    public static void main(String[] arguments) throws ReflectiveOperationException {
        all().forEach(System.out::println);
    }

    static SortedSet<String> all() throws ReflectiveOperationException {
        SortedSet<String> facts = ofOneRun();
        // A default that differs between runs, such as a random request id, is no fact.
        facts.retainAll(ofOneRun());
        return facts;
    }

    private static SortedSet<String> ofOneRun() throws ReflectiveOperationException {
        CommandLineFacts found = new CommandLineFacts();
        for (Method method : Class.forName("io.dotkv.launcher.Dotkv").getDeclaredMethods()) {
            if (method.getName().equals("commandLine") && method.getParameterCount() == 1) {
                method.setAccessible(true);
                Object console =
                        method.getParameterTypes()[0].getMethod("ofProcess").invoke(null);
                found.addCommand("dotkv", ((CommandLine) method.invoke(null, console)).getCommandSpec());
            }
        }
        return found.facts;
    }

    private void addCommand(String command, CommandSpec spec) {
        // A default then names its variable of the environment.
        spec.interpolateVariables(false);
        long least = spec.positionalParameters().stream()
                .mapToLong(argument -> argument.arity().min())
                .sum();
        long most = spec.positionalParameters().stream()
                .mapToLong(argument -> argument.isMultiValue() ? MOST_ARGUMENTS : 1)
                .sum();
        for (long count = least; count <= Math.min(most, MOST_ARGUMENTS); count++) {
            facts.add(command + ": arguments " + count);
        }
        spec.usageMessage().exitCodeList().keySet().forEach(code -> facts.add(command + ": exit code " + code));
        spec.options().stream()
                .filter(option -> !option.usageHelp() && !option.versionHelp())
                .forEach(option -> addOption(command, option));
        spec.subcommands().forEach((name, sub) -> addCommand(command + " " + name, sub.getCommandSpec()));
    }

    private void addOption(String command, OptionSpec option) {
        for (String name : option.names()) {
            facts.add(command + " " + name + ": " + (option.arity().min() == 0 ? "switch" : "value")
                    + (option.required() ? ", required" : ""));
        }
        String prefix = command + " " + option.longestName() + ": ";
        String usual =
                Objects.toString(option.defaultValue() != null ? option.defaultValue() : option.initialValue(), "");
        if (!List.of("", "[]", "{}", "false").contains(usual)) {
            facts.add(prefix + "default " + (usual.startsWith("${") ? usual : usual.toLowerCase(Locale.ROOT)));
        }
        if (option.completionCandidates() != null) {
            option.completionCandidates()
                    .forEach(choice -> facts.add(prefix + "choice " + choice.toLowerCase(Locale.ROOT)));
        }
    }
}
