package io.dotkv.cli.feed;

import io.dotkv.cli.api.ExitCode;
import io.dotkv.cli.api.UsageException;
import io.dotkv.cli.posix.Inheritance;
import io.dotkv.client.data.Bytes;
import io.dotkv.client.feeds.ChangeBatch;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;

/**
 * Runs a shell command once for each change. The change is one line on its standard input, and never a part of the
 * command.
 */
record ChangeHandler(ChangePrinter printer, String command) {
    /** Stops at the first run that fails, and returns its exit code. */
    int handle(ChangeBatch<Bytes, Bytes> batch) {
        printer.tellResyncs(batch);
        for (String line : printer.lines(batch).toList()) {
            int exitCode = run(line);
            if (exitCode != ExitCode.OK) {
                printer.console()
                        .say("the command of --exec has ended with " + exitCode
                                + ". The watch stops, and its position stays before that change.");
                return exitCode;
            }
        }
        return ExitCode.OK;
    }

    private int run(String line) {
        ProcessBuilder builder = new ProcessBuilder("/bin/sh", "-c", command)
                .redirectOutput(ProcessBuilder.Redirect.INHERIT)
                .redirectError(ProcessBuilder.Redirect.INHERIT);
        Inheritance.restoreLocale(builder.environment());
        Process process;
        try {
            process = builder.start();
        } catch (IOException e) {
            throw new UsageException("--exec: " + e.getMessage());
        }
        try (OutputStream in = process.getOutputStream()) {
            in.write((line + "\n").getBytes(StandardCharsets.UTF_8));
        } catch (IOException unread) {
            // A command need not read the change. Its exit code decides.
        }
        return process.onExit().join().exitValue();
    }
}
