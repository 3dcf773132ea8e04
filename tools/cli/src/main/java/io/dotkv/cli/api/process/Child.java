package io.dotkv.cli.api.process;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** A named child process with a log file for its output. Threading: any thread. */
public final class Child {
    private static final int TAIL_BYTES = 4_000;
    private static final int TAIL_LINES = 20;

    private final String name;
    private final Path log;
    private final long logStart;
    private final Process process;

    private Child(String name, Path log, long logStart, Process process) {
        this.name = name;
        this.log = log;
        this.logStart = logStart;
        this.process = process;
    }

    /** Starts a process, whose log goes on after those of earlier ones. */
    public static Child start(String name, Path log, List<String> command) throws IOException {
        long logStart = Files.exists(log) ? Files.size(log) : 0;
        ProcessBuilder builder = new ProcessBuilder(command);
        // Credentials for another cluster.
        builder.environment()
                .keySet()
                .removeAll(List.of("DOTKV_CERTS", "DOTKV_TOKEN", "DOTKV_PASSWORD", "DOTKV_PASSWORD_FILE"));
        Process process = builder.redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
                .start();
        return new Child(name, log, logStart, process);
    }

    public String name() {
        return name;
    }

    public long pid() {
        return process.pid();
    }

    public boolean isAlive() {
        return process.isAlive();
    }

    /** How it ended, in words. */
    public String ending() {
        int code = process.exitValue();
        return code > 128 ? "was ended by signal " + (code - 128) : "ended with exit code " + code;
    }

    public void askToStop() {
        process.destroy();
    }

    /** Waits until it has stopped, and kills it when the time is over. */
    public void awaitStop(long deadlineNanos) {
        awaitStop(process.toHandle(), deadlineNanos);
    }

    /** Waits until a process has ended, and kills it when the time is over. */
    public static void awaitStop(ProcessHandle process, long deadlineNanos) {
        try {
            process.onExit().get(Math.max(0, deadlineNanos - System.nanoTime()), TimeUnit.NANOSECONDS);
        } catch (TimeoutException | ExecutionException late) {
            process.destroyForcibly();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            process.destroyForcibly();
        }
    }

    /** The end of what it said. */
    public String tail() {
        try {
            byte[] bytes = Files.readAllBytes(log);
            int from = Math.max((int) Math.min(logStart, bytes.length), bytes.length - TAIL_BYTES);
            List<String> lines = new String(bytes, from, bytes.length - from, StandardCharsets.UTF_8)
                    .lines()
                    .toList();
            return String.join("\n", lines.subList(Math.max(0, lines.size() - TAIL_LINES), lines.size()));
        } catch (IOException unreadable) {
            return "(" + log + " cannot be read: " + unreadable.getMessage() + ")";
        }
    }
}
