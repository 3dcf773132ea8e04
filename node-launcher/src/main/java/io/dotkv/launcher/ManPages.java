package io.dotkv.launcher;

import io.dotkv.cli.api.Console;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Writes a page in the format of man(7) for each command, with the words of its help. {@code make dist} starts it, and
 * gives it the folder.
 */
public final class ManPages {
    private final CommandSpec command;
    private final List<String> lines = new ArrayList<>();

    private ManPages(CommandSpec command) {
        this.command = command;
    }

    public static void main(String[] arguments) throws IOException {
        Locale.setDefault(Locale.ROOT);
        Path folder = Files.createDirectories(Path.of(arguments[0]));
        for (var page : of(Dotkv.commandLine(Console.ofProcess())).entrySet()) {
            Files.writeString(folder.resolve(page.getKey() + ".1"), page.getValue());
        }
    }

    /** The pages of a command and of all below it, by names such as {@code dotkv-cluster-status}. */
    static Map<String, String> of(CommandLine command) {
        CommandSpec spec = command.getCommandSpec();
        Map<String, String> pages = new TreeMap<>();
        pages.put(spec.qualifiedName("-"), new ManPages(spec).page());
        subcommands(spec).forEach(subcommand -> pages.putAll(of(subcommand.commandLine())));
        return pages;
    }

    private String page() {
        String name = command.qualifiedName("-");
        lines.add(String.format(
                Locale.ROOT,
                ".TH \"%s\" 1 \"\" \"%s\" \"DotKV Manual\"",
                escaped(name.toUpperCase(Locale.ROOT)),
                ProgramVersion.release()));
        lines.add(".nh\n.ad l");
        section("NAME", Stream.of(escaped(name + " - " + summary(command))));
        section("SYNOPSIS", Stream.of(escaped(synopsis())));
        section("DESCRIPTION", prose(command.usageMessage().description()));
        section("COMMANDS", subcommands(command).map(each -> item(each.name(), escaped(summary(each)))));
        section("ARGUMENTS", items(command.positionalParameters()));
        section("OPTIONS", items(command.options()));
        section("NOTES", prose(command.usageMessage().footer()));
        section(
                "EXIT STATUS",
                command.usageMessage().exitCodeList().entrySet().stream()
                        .map(code -> item(code.getKey(), escaped(code.getValue()))));
        section(
                "SEE ALSO",
                Stream.concat(Stream.ofNullable(command.parent()), subcommands(command))
                        .map(other -> "\\fB" + escaped(other.qualifiedName("-")) + "\\fR(1)")
                        .reduce((some, next) -> some + ",\n" + next)
                        .stream());
        return String.join("\n", lines) + "\n";
    }

    private void section(String title, Stream<String> content) {
        List<String> all = content.toList();
        if (!all.isEmpty()) {
            lines.add(".SH " + title);
            lines.addAll(all);
        }
    }

    private String synopsis() {
        return new Help(command, Help.defaultColorScheme(Help.Ansi.OFF))
                .synopsis(0)
                .strip()
                .replaceAll("\\s+", " ");
    }

    private static Stream<CommandSpec> subcommands(CommandSpec command) {
        return command.subcommands().values().stream()
                .distinct()
                .map(CommandLine::getCommandSpec)
                .filter(subcommand -> !subcommand.usageMessage().hidden());
    }

    /** The first sentence of the description. */
    private static String summary(CommandSpec command) {
        return Stream.concat(
                        formatted(command.usageMessage().description()),
                        formatted(command.usageMessage().header()))
                .filter(line -> !line.isBlank())
                .findFirst()
                .orElse("")
                .replaceFirst("\\.( .*)?$", "");
    }

    private static Stream<String> items(List<? extends ArgSpec> arguments) {
        return arguments.stream()
                .filter(argument -> !argument.hidden())
                .map(argument -> item(label(argument), broken(Stream.of(argument.description()))));
    }

    private static String label(ArgSpec argument) {
        if (!(argument instanceof OptionSpec option)) {
            return argument.paramLabel();
        }
        String value = "=" + option.paramLabel();
        return String.join(", ", option.names())
                + (option.arity().max() == 0 ? "" : option.arity().min() == 0 ? "[" + value + "]" : value);
    }

    private static String item(String label, String roff) {
        return ".TP\n\\fB" + escaped(label) + "\\fR\n" + (roff.isEmpty() ? "\\&" : roff);
    }

    private static Stream<String> prose(String[] formats) {
        return Stream.of(broken(formatted(formats))).filter(text -> !text.isEmpty());
    }

    /** Descriptions and footers of commands are format strings. */
    private static Stream<String> formatted(String[] formats) {
        return Stream.of(formats)
                .flatMap(format -> format.replace("%n", "\n").replace("%%", "%").lines());
    }

    /** Keeps the line breaks of the help. */
    private static String broken(Stream<String> lines) {
        return lines.filter(line -> !line.isBlank()).map(ManPages::escaped).collect(Collectors.joining("\n.br\n"));
    }

    /** A line as text of roff: nothing in it is a request, and what a reader copies from it can be typed. */
    private static String escaped(String line) {
        return (line.startsWith(".") ? "\\&" : "")
                + line.codePoints().mapToObj(ManPages::glyph).collect(Collectors.joining());
    }

    private static String glyph(int character) {
        return switch (character) {
            case '\\' -> "\\e";
            case '-' -> "\\-";
            case '\'' -> "\\(aq";
            case '`' -> "\\(ga";
            case '^' -> "\\(ha";
            case '~' -> "\\(ti";
            default ->
                character < 128 ? Character.toString(character) : String.format(Locale.ROOT, "\\[u%04X]", character);
        };
    }
}
