package io.dotkv.cli.shell;

import com.google.common.base.Suppliers;
import io.dotkv.cli.api.Console;
import io.dotkv.cli.api.ExitCode;
import io.dotkv.cli.api.Screen;
import io.dotkv.cli.context.ContextStore;
import java.io.IOError;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.OptionalInt;
import org.jline.reader.EndOfFileException;
import org.jline.reader.LineReader;
import org.jline.reader.LineReader.Option;
import org.jline.reader.LineReaderBuilder;
import org.jline.reader.UserInterruptException;
import org.jline.terminal.Terminal;
import org.jline.terminal.TerminalBuilder;
import org.jline.utils.NonBlockingInputStream;

/** Runs the commands that a person types. */
final class Prompt {
    private final Console console;
    private final ShellSession session;
    private final Terminal terminal;
    private boolean isGivenUp;

    private Prompt(Console console, ShellSession session, Terminal terminal) {
        this.console = console;
        this.session = session;
        this.terminal = terminal;
    }

    /** Runs on the terminal of this process until the person leaves; the exit code. */
    static int run(Console console, ShellSession session) throws IOException, InterruptedException {
        // Otherwise Ctrl-C comes twice, as a character and as a signal, and the second discards the next line.
        System.setProperty(TerminalBuilder.PROP_SOFTWARE_SIGNALS, "false");
        try (Terminal terminal = TerminalBuilder.builder()
                .system(true)
                .provider(TerminalBuilder.PROP_PROVIDER_FFM)
                .dumb(true)
                .encoding(StandardCharsets.UTF_8)
                .stdinEncoding(StandardCharsets.UTF_8)
                .stdoutEncoding(StandardCharsets.UTF_8)
                .stderrEncoding(StandardCharsets.UTF_8)
                .build()) {
            return new Prompt(console, session, terminal).loop();
        }
    }

    private int loop() throws InterruptedException {
        LineReader reader = reader();
        console.err().println("help lists the commands, Tab completes them and keys, and Ctrl-D ends the shell.");
        while (!session.isEnded() && !isGivenUp) {
            try {
                run(reader.readLine(session.name().replace("%", "%%") + "> "));
            } catch (UserInterruptException discarded) {
                var _ = Thread.interrupted();
            } catch (EndOfFileException | IOError ended) {
                break;
            }
        }
        return isGivenUp ? ExitCode.INTERRUPTED : session.exitCode().orElse(ExitCode.OK);
    }

    private LineReader reader() {
        LineReaderBuilder reader = LineReaderBuilder.builder()
                .terminal(terminal)
                .parser(new LineParser())
                .completer(new Completion(
                        Suppliers.memoize(session::commands),
                        new ContextStore(console),
                        new ScannedKeys(session::client)))
                .history(new PrivateHistory())
                .variable(LineReader.HISTORY_FILE_SIZE, PrivateHistory.FILE_LINES)
                .variable(LineReader.SECONDARY_PROMPT_PATTERN, "%P > ")
                .variable(LineReader.LIST_MAX, Completion.MOST + 2)
                .option(Option.DISABLE_EVENT_EXPANSION, true)
                .option(Option.HISTORY_IGNORE_SPACE, true)
                .option(Option.AUTO_FRESH_LINE, true)
                .option(Option.INSERT_TAB, false);
        PrivateHistory.file(console).ifPresent(file -> reader.variable(LineReader.HISTORY_FILE, file));
        return reader.build();
    }

    /** Pasted text may have several commands. They run until one fails. */
    private void run(String text) throws InterruptedException {
        var _ = Thread.interrupted();
        Words words = new Words(text);
        if (text.indexOf('\uFFFD') >= 0) {
            console.say("the line is not UTF-8. Set the terminal to UTF-8, or use --raw-key hex and --file.");
            return;
        } else if (words.error().isPresent()) {
            console.say(words.error().get() + ".");
            return;
        }
        List<List<String>> commands = words.commands();
        for (int index = 0; index < commands.size() && !session.isEnded(); index++) {
            OptionalInt exitCode = run(commands.get(index));
            isGivenUp = exitCode.isEmpty();
            if (ShellSession.isFailure(exitCode.orElse(ExitCode.INTERRUPTED)) && index < commands.size() - 1) {
                console.say("the commands after that one were not run.");
                return;
            }
        }
    }

    private OptionalInt run(List<String> command) throws InterruptedException {
        Screen usual = console.screen();
        int columns = terminal.getSize().getColumns();
        Screen screen =
                new Screen(true, usual.seesAnswers(), usual.seesMessages(), columns > 0 ? columns : usual.columns());
        Foreground foreground = new Foreground(console);
        var _ = terminal.handle(Terminal.Signal.INT, _ -> foreground.interrupt());
        return foreground.run(() -> session.run(command, new Typed(terminal.input()), screen));
    }

    /** What is typed while one command runs, up to Ctrl-D. To close it leaves the terminal open. */
    private static final class Typed extends InputStream {
        private static final int CTRL_D = 4;

        private final InputStream terminal;
        private boolean isEnded;

        Typed(InputStream terminal) {
            this.terminal = terminal;
        }

        @Override
        public int read() throws IOException {
            int next = isEnded ? -1 : next();
            // What was typed ahead, while the line was still edited, has Ctrl-D as a character.
            isEnded = next < 0 || next == CTRL_D;
            return isEnded ? -1 : next;
        }

        /** A read without a timeout would not notice Ctrl-C. */
        private int next() throws IOException {
            int next = NonBlockingInputStream.READ_EXPIRED;
            while (next == NonBlockingInputStream.READ_EXPIRED) {
                if (Thread.currentThread().isInterrupted()) {
                    throw new InterruptedIOException("the input was interrupted");
                }
                next = terminal instanceof NonBlockingInputStream timed ? timed.read(100) : terminal.read();
            }
            return next;
        }

        /** One byte: the method of the superclass would hide an interruption behind the bytes before it. */
        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
            return super.read(bytes, offset, Math.min(1, length));
        }
    }
}
