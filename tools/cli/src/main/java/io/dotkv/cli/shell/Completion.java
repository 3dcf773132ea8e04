package io.dotkv.cli.shell;

import io.dotkv.cli.context.ContextCommand;
import io.dotkv.cli.context.ContextStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jline.reader.Candidate;
import org.jline.reader.Completer;
import org.jline.reader.LineReader;
import org.jline.reader.ParsedLine;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Completes commands, options, their values, files, contexts and keys. */
final class Completion implements Completer {
    static final int MOST = 100;

    private static final Set<String> OPTIONS_WITH_KEYS = Set.of("--prefix", "--from", "--to");
    private static final Set<String> OPTIONS_FOR_OTHER_KEYS = Set.of("--endpoint", "--raw-key");

    /** Finds keys. */
    interface KeySource {
        /** @param isWhole whether there are no others with the prefix */
        record Found(List<String> keys, boolean isWhole) {}

        Found find(String prefix, boolean isStrict);
    }

    private final Supplier<CommandLine> program;
    private final ContextStore contexts;
    private final KeySource keys;

    Completion(Supplier<CommandLine> program, ContextStore contexts, KeySource keys) {
        this.program = program;
        this.contexts = contexts;
        this.keys = keys;
    }

    @Override
    public void complete(LineReader reader, ParsedLine line, List<Candidate> into) {
        into.addAll(of(line.words()));
    }

    /** What the last word may become. */
    List<Candidate> of(List<String> words) {
        Position position = new Position(program.get().getCommandSpec());
        words.subList(0, words.size() - 1).forEach(position::pass);
        String word = words.getLast();
        try {
            return candidates(position, word)
                    .filter(candidate -> candidate.value().startsWith(word))
                    .toList();
        } catch (IOException | InvalidPathException unreadable) {
            return List.of();
        }
    }

    private Stream<Candidate> candidates(Position position, String word) throws IOException {
        CommandSpec command = position.command;
        if (position.option != null) {
            return values(position, position.option, word);
        } else if (word.startsWith("-") && !position.hasEndedOptions) {
            return whole(command.options().stream()
                    .filter(option -> !option.hidden())
                    .map(OptionSpec::longestName));
        } else if (!command.subcommands().isEmpty() || command.helpCommand()) {
            CommandSpec group = command.helpCommand() ? command.root() : command;
            return whole(Stream.concat(
                    group.subcommands().keySet().stream().filter(name -> !ShellSession.OUTSIDE_ONLY.contains(name)),
                    command.parent() == null ? Stream.of("exit") : Stream.empty()));
        }
        Optional<? extends ArgSpec> parameter = command.positionalParameters().stream()
                .filter(each -> each.index().contains(position.parameters))
                .findFirst();
        return parameter.isPresent() ? values(position, parameter.get(), word) : Stream.empty();
    }

    private Stream<Candidate> values(Position position, ArgSpec argument, String word) throws IOException {
        String option = argument instanceof OptionSpec named ? named.longestName() : "";
        String label = argument.paramLabel();
        if (argument.completionCandidates() != null) {
            return whole(StreamSupport.stream(argument.completionCandidates().spliterator(), false));
        } else if (argument.type() == Path.class) {
            return files(word);
        } else if (label.equals(ContextCommand.STORED_NAME)
                || (option.equals("--context") && position.command.parent() == null)) {
            return whole(contexts.names().stream());
        }
        boolean isKey = OPTIONS_WITH_KEYS.contains(option)
                || label.equals("KEY")
                || (label.equals("KEY VALUE") && position.parameters % 2 == 0);
        return isKey && !position.isElsewhere ? keys(position, word, !option.isEmpty()) : Stream.empty();
    }

    /** If there are more keys than are shown, the word itself is offered, so that it is not made longer by mistake. */
    private Stream<Candidate> keys(Position position, String word, boolean isValueOfOption) {
        KeySource.Found found = keys.find(word, position.isStrict);
        Stream<Candidate> shown = whole(found.keys().stream()
                .filter(key -> !key.startsWith("-") || position.hasEndedOptions || isValueOfOption));
        return found.isWhole()
                ? shown
                : Stream.concat(shown, Stream.of(new Candidate(word, "…", null, null, null, null, false, 1)));
    }

    private static Stream<Candidate> files(String word) throws IOException {
        String folder = word.substring(0, word.lastIndexOf('/') + 1);
        List<Candidate> found = new ArrayList<>();
        try (Stream<Path> files = Files.list(Path.of(folder))) {
            files.filter(file -> (folder + file.getFileName()).startsWith(word))
                    .limit(MOST + 1)
                    .forEach(file -> {
                        boolean isFolder = Files.isDirectory(file);
                        found.add(candidate(folder + file.getFileName() + (isFolder ? "/" : ""), !isFolder));
                    });
        }
        return found.size() > MOST ? Stream.empty() : found.stream();
    }

    private static Stream<Candidate> whole(Stream<String> words) {
        return words.map(word -> candidate(word, true));
    }

    /** JLine obeys the control characters in what it shows. */
    private static Candidate candidate(String word, boolean isComplete) {
        return new Candidate(word, Words.quoted(word), null, null, null, null, isComplete);
    }

    /** Where the words so far have led. */
    private static final class Position {
        private CommandSpec command;
        private @Nullable OptionSpec option;
        private int parameters;
        private boolean hasEndedOptions;
        private boolean isStrict;

        /** Whether the keys of the shell's cluster, as text, are not what is asked for. */
        private boolean isElsewhere;

        Position(CommandSpec root) {
            command = root;
        }

        void pass(String word) {
            CommandLine below = command.subcommands().get(word);
            if (option != null) {
                option = null;
            } else if (word.equals("--") && !hasEndedOptions) {
                hasEndedOptions = true;
            } else if (word.startsWith("-") && word.length() > 1 && !hasEndedOptions) {
                passOption(word);
            } else if (below != null) {
                command = below.getCommandSpec();
                isStrict |= word.equals("strict");
            } else if (command.parent() != null) {
                parameters++;
            }
        }

        private void passOption(String word) {
            OptionSpec found = command.optionsMap().get(word.split("=", 2)[0]);
            if (found != null) {
                option = found.arity().min() > 0 && !word.contains("=") ? found : null;
                isStrict |= found.longestName().equals("--strict");
                isElsewhere |= OPTIONS_FOR_OTHER_KEYS.contains(found.longestName())
                        || (command.parent() == null && found.longestName().equals("--context"));
            }
        }
    }
}
