package io.dotkv.cli.api;

import io.dotkv.client.data.Bytes;
import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/**
 * The input and output of a command. Standard output carries answers only; everything said to a person beside them goes
 * to standard error. All text passes an {@link EscapedOutput}: no command can write a control character of somebody's
 * data to a terminal by accident.
 */
public final class Console {
    private static final String CLEAR_SCREEN = "\033[H\033[J";
    private static final String CLEAR_LINE = "\r\033[K";

    private final InputStream in;
    private final CheckedOutput bytes;
    private final PrintStream out;
    private final PrintStream errBytes;
    private final PrintStream err;
    private final Screen screen;
    private final Map<String, String> variables;

    /**
     * A console of these streams, without variables and so without a home folder; a write to {@code bytes} that fails
     * ends the command.
     */
    public Console(InputStream in, CheckedOutput bytes, PrintStream err, Screen screen) {
        this(in, bytes, err, screen, Map.of());
    }

    /** The same with variables of the environment. */
    public Console(InputStream in, CheckedOutput bytes, PrintStream err, Screen screen, Map<String, String> variables) {
        this.variables = variables;
        this.in = in;
        this.bytes = bytes;
        this.out = new PrintStream(new EscapedOutput(bytes), false, StandardCharsets.UTF_8);
        this.errBytes = err;
        this.err = new PrintStream(new EscapedOutput(err), true, StandardCharsets.UTF_8);
        this.screen = screen;
    }

    public static Console ofProcess() {
        return new Console(
                new FileInputStream(FileDescriptor.in),
                CheckedOutput.ofProcess(),
                new PrintStream(new FileOutputStream(FileDescriptor.err), true, StandardCharsets.UTF_8),
                Screen.ofProcess(),
                System.getenv());
    }

    /** A console for one of several commands, with the same standard error and variables. */
    public Console with(InputStream otherIn, CheckedOutput otherBytes, Screen otherScreen) {
        return new Console(otherIn, otherBytes, errBytes, otherScreen, variables);
    }

    /** A variable of the environment, unless it is empty. */
    public Optional<String> variable(String name) {
        return Optional.ofNullable(variables.get(name)).filter(value -> !value.isEmpty());
    }

    /**
     * The folder of this program in a base directory of XDG; nothing for a user without a home.
     *
     * @param inHome where the base directory is unless its variable has an absolute path
     */
    public Optional<Path> userFolder(String variable, String inHome) {
        return variable(variable)
                .map(Path::of)
                .filter(Path::isAbsolute)
                .or(() -> variable("HOME").map(home -> Path.of(home, inHome)))
                .map(base -> base.resolve("dotkv"));
    }

    public InputStream in() {
        return in;
    }

    /** Standard output for text. */
    public PrintStream out() {
        return out;
    }

    /** Standard output for bytes as they are: for what was asked for with {@code --output raw}, and help. */
    public CheckedOutput bytes() {
        return bytes;
    }

    /** Writes bytes as they are, and a line feed. */
    public void rawLine(Bytes line) {
        bytes.writeBytes(line.toByteArray());
        bytes.write('\n');
    }

    /** Standard output for data that another program reads: as it is, unless a person looks at it. */
    public PrintStream data() {
        return screen.seesAnswers() ? out : bytes;
    }

    /** Standard error for text. */
    public PrintStream err() {
        return err;
    }

    /** Where a person sits. */
    public Screen screen() {
        return screen;
    }

    /** Whether a person watches standard error. */
    public boolean terminal() {
        return screen.seesMessages();
    }

    /** Says something to the person: a sentence that begins with the program's name. */
    public void say(String sentence) {
        var _ = bytes.flushed();
        err.println("dotkv: " + sentence);
    }

    /** Starts a new page of answers: clears the terminal if a person looks at one. */
    public void clearScreen() {
        if (screen.seesAnswers()) {
            out.flush();
            bytes.print(CLEAR_SCREEN);
        }
    }

    /** Puts a text in the place of the last line that was drawn; without a terminal nothing is drawn. */
    public void redraw(String text) {
        if (terminal()) {
            errBytes.print(CLEAR_LINE);
            err.print(text);
            err.flush();
        }
    }

    /**
     * Writes what is left of the answer, and tells how the command has ended: as it says itself, unless its answer was
     * lost. Nobody is told when the reader of a pipe has gone: it has what it wanted.
     */
    public int end(int exitCode) {
        Optional<OutputLost> lost = bytes.flushed();
        if (lost.isEmpty()) {
            return exitCode;
        }
        boolean closed = bytes.isPipe();
        if (!closed) {
            err.println("dotkv: " + lost.get().getMessage() + ". The output is incomplete.");
        }
        if (ExitCode.isFailure(exitCode)) {
            return exitCode;
        }
        return closed ? ExitCode.PIPE_CLOSED : ExitCode.OUTPUT_LOST;
    }
}
