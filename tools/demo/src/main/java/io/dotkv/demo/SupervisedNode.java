package io.dotkv.demo;

import static io.dotkv.proto.demo.v1.ProcessState.PROCESS_STATE_PAUSED;
import static io.dotkv.proto.demo.v1.ProcessState.PROCESS_STATE_RUNNING;
import static io.dotkv.proto.demo.v1.ProcessState.PROCESS_STATE_STARTING;
import static io.dotkv.proto.demo.v1.ProcessState.PROCESS_STATE_STOPPED;

import com.google.common.util.concurrent.Uninterruptibles;
import io.dotkv.cli.api.process.Child;
import io.dotkv.cli.api.process.Program;
import io.dotkv.cli.api.process.Readiness;
import io.dotkv.kernel.system.PrivateFiles;
import io.dotkv.proto.demo.v1.ProcessState;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The process of one node of a demo, over all its starts. It is a child of the demo, or one that a person has started
 * by the printed command. It reports each change.
 *
 * <p>Threading: any thread.
 */
final class SupervisedNode {
    private static final Duration KILL_TIME = Duration.ofSeconds(10);
    private static final Duration KILL_LOOK = Duration.ofMillis(10);

    private final DemoNode plan;
    private final Program program;
    private final Supplier<List<String>> arguments;
    private final Consumer<String> report;
    private volatile ProcessState state = PROCESS_STATE_STOPPED;
    private @Nullable ProcessHandle process;
    private @Nullable Child child;
    private long changes;
    private boolean hasServed;
    private boolean isReleased;

    /** @param arguments those of the program that start it */
    SupervisedNode(DemoNode plan, Program program, Supplier<List<String>> arguments, Consumer<String> report) {
        this.plan = plan;
        this.program = program;
        this.arguments = arguments;
        this.report = report;
    }

    DemoNode plan() {
        return plan;
    }

    ProcessState state() {
        return state;
    }

    /** 0 if it has no process. */
    synchronized long pid() {
        return process == null ? 0 : process.pid();
    }

    /** Where it serves, for people. */
    String summary() {
        return plan.name() + " serves on " + plan.localhost() + (plan.region().isEmpty() ? "" : " in " + plan.region())
                + "  (process " + pid() + ", log " + plan.log() + ")";
    }

    synchronized Child launch() throws IOException {
        if (isReleased) {
            throw new IOException("the demo is stopping");
        }
        PrivateFiles.createFolders(plan.data());
        Child started = Child.start(plan.name(), plan.log(), program.command(arguments.get()));
        child = started;
        process = ProcessHandle.of(started.pid()).orElse(null);
        become(PROCESS_STATE_STARTING);
        return started;
    }

    /** Its first start has succeeded, which the introduction reports. */
    synchronized void served() {
        hasServed = true;
        if (state == PROCESS_STATE_STARTING) {
            become(PROCESS_STATE_RUNNING);
        }
    }

    synchronized void kill() throws IOException {
        end();
        refresh();
    }

    synchronized void restart() throws IOException {
        if (state != PROCESS_STATE_STOPPED) {
            end();
        }
        report.accept(plan.name() + " starts again (process " + launch().pid() + ").");
    }

    private void end() throws IOException {
        controlled().destroyForcibly();
        long deadline = System.nanoTime() + KILL_TIME.toNanos();
        while (!hasEnded()) {
            if (System.nanoTime() - deadline > 0) {
                throw new IOException(plan.name() + " was killed, and has not ended yet");
            }
            Uninterruptibles.sleepUninterruptibly(KILL_LOOK);
        }
    }

    synchronized void pause() throws IOException, InterruptedException {
        Processes.signal("STOP", List.of(controlled()));
        become(PROCESS_STATE_PAUSED);
        report.accept(plan.name() + " is paused. Resume it with: kill -CONT " + pid());
    }

    synchronized void resume() throws IOException, InterruptedException {
        Processes.signal("CONT", List.of(controlled()));
        serves();
    }

    private ProcessHandle controlled() throws IOException {
        if (isReleased) {
            throw new IOException("the demo is stopping");
        }
        if (process == null) {
            throw new IOException(plan.name() + " was not started by the command that the demo printed; stop it first");
        }
        return process;
    }

    /** Notices that the process has ended, or that a person has started one. */
    synchronized void refresh() {
        noticeEnd();
        if (process == null && child == null) {
            process = Processes.ofThisDemo().stream()
                    .filter(each -> Processes.hasOption(each, "--name", plan.name()))
                    .findFirst()
                    .orElse(null);
            if (process != null && state == PROCESS_STATE_STOPPED) {
                become(PROCESS_STATE_STARTING);
            }
        }
    }

    /** Notices that the node has ended, or serves. It can wait long for a node that is paused. */
    void look() {
        long seen;
        synchronized (this) {
            noticeEnd();
            if (state == PROCESS_STATE_RUNNING && process != null) {
                return;
            }
            seen = changes;
        }
        boolean isServing = Readiness.serves(plan.listen());
        synchronized (this) {
            if (seen != changes || isReleased || isServing == (state == PROCESS_STATE_RUNNING)) {
                return;
            }
            if (isServing) {
                refresh();
                serves();
            } else {
                become(PROCESS_STATE_STOPPED);
            }
        }
    }

    private void serves() {
        become(PROCESS_STATE_RUNNING);
        report.accept(hasServed ? plan.name() + " serves again." : summary());
        hasServed = true;
    }

    private boolean hasEnded() {
        return child != null ? !child.isAlive() : process != null && !process.isAlive();
    }

    private void noticeEnd() {
        if (isReleased || !hasEnded()) {
            return;
        }
        String ending = child == null ? pid() + ") has ended" : child.pid() + ") " + child.ending();
        report.accept("\n" + plan.name() + " (process " + ending + ". Start it again with:\n  "
                + program.typed(arguments.get()));
        child = null;
        process = null;
        become(PROCESS_STATE_STOPPED);
    }

    private void become(ProcessState next) {
        state = next;
        changes++;
    }

    /** Ends the supervision; the process, for the caller to stop. */
    synchronized Optional<ProcessHandle> release() {
        isReleased = true;
        return Optional.ofNullable(process);
    }
}
