package io.dotkv.launcher;

import com.google.protobuf.ByteString;
import io.dotkv.cli.api.CheckedOutput;
import io.dotkv.cli.api.Console;
import io.dotkv.cli.api.Screen;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/**
 * One run of the program: what it said and how it ended.
 *
 * @param exitCode how it ended
 * @param bytes what it wrote to standard output
 * @param err what it wrote to standard error
 */
public record Run(int exitCode, ByteString bytes, String err) {
    /** Runs the program without standard input. */
    public static Run of(String... arguments) {
        return withInput(ByteString.EMPTY, arguments);
    }

    /** Runs the program with this standard input. */
    public static Run withInput(ByteString in, String... arguments) {
        return withVariables(Map.of(), in, arguments);
    }

    /** The same with variables for contexts. Without them, a run has no home folder. */
    public static Run withVariables(Map<String, String> variables, ByteString in, String... arguments) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        Run run = onto(out, in, Screen.NONE, variables, arguments);
        return new Run(run.exitCode, ByteString.copyFrom(out.toByteArray()), run.err);
    }

    /** Runs the program where a person sits at a terminal and types this. */
    public static Run atTerminal(String typed, String... arguments) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        Run run = onto(out, ByteString.copyFromUtf8(typed), new Screen(true, true, true, 80), Map.of(), arguments);
        return new Run(run.exitCode, ByteString.copyFrom(out.toByteArray()), run.err);
    }

    /** Runs the program with this standard input and output. */
    public static Run onto(OutputStream out, ByteString in, String... arguments) {
        return onto(out, in, Screen.NONE, Map.of(), arguments);
    }

    private static Run onto(
            OutputStream out, ByteString in, Screen screen, Map<String, String> variables, String... arguments) {
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        Console console = new Console(
                new ByteArrayInputStream(in.toByteArray()),
                new CheckedOutput(out),
                new PrintStream(err, true, StandardCharsets.UTF_8),
                screen,
                variables);
        int exitCode = Dotkv.run(console, arguments);
        return new Run(exitCode, ByteString.EMPTY, err.toString(StandardCharsets.UTF_8));
    }

    public String out() {
        return bytes.toStringUtf8();
    }
}
