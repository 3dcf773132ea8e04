package io.dotkv.cli.shell;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.cli.Commands;
import io.dotkv.cli.api.CheckedOutput;
import io.dotkv.cli.api.Console;
import io.dotkv.cli.api.Screen;
import io.dotkv.cli.context.ContextStore;
import io.dotkv.cli.keys.GetCommand;
import io.dotkv.cli.keys.PutCommand;
import io.dotkv.cli.shell.Completion.KeySource.Found;
import io.dotkv.cli.strict.StrictCommand;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jline.reader.Candidate;
import org.jline.reader.Parser.ParseContext;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

class CompletionOfLinesTest {
    private static final Console CONSOLE = new Console(
            InputStream.nullInputStream(),
            new CheckedOutput(OutputStream.nullOutputStream()),
            new PrintStream(OutputStream.nullOutputStream()),
            Screen.NONE);

    private static final CommandLine PROGRAM = new Commands(CONSOLE, _ -> Optional.empty())
            .commandLine(CommandSpec.create(), List.of(GetCommand.class, PutCommand.class, StrictCommand.class));

    private static Found keys(String prefix, boolean isStrict) {
        return new Found(isStrict ? List.of("tidy") : List.of("-x", "a b", "a\033c", "many1"), !prefix.equals("m"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            g                   | get
            e                   | exit
            dotkv strict inc    | increment
            get --pre           | --prefix
            get k -o r          | raw
            get a               | 'a b' $'a\\ec'
            get 😀 'a           | 'a b' $'a\\ec'
            get -t 1s a\\ b     | 'a b'
            get m               | many1 …
            get -- -            | -x
            get --prefix ma     | many1
            strict get t        | tidy
            put k a             | ``
            put k v ma          | many1
            get -e other:1 a    | ``
            --context one get a | ``
            """)
    void theWordBeforeTheCursorIsCompleted(String line, String shown) {
        List<String> words = new LineParser()
                .parse(line + " rest", line.codePointCount(0, line.length()), ParseContext.COMPLETE)
                .words();
        Completion completion = new Completion(() -> PROGRAM, new ContextStore(CONSOLE), CompletionOfLinesTest::keys);
        assertThat(completion.of(words).stream().map(Candidate::displ).collect(Collectors.joining(" ")))
                .isEqualTo(shown);
    }
}
