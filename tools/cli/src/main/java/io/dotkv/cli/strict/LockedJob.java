package io.dotkv.cli.strict;

import io.dotkv.cli.api.Console;
import io.dotkv.cli.api.DisplayText;
import io.dotkv.cli.api.ExitCode;
import io.dotkv.cli.api.process.Signal;
import io.dotkv.cli.api.process.Signals;
import io.dotkv.cli.posix.NotStarted;
import io.dotkv.cli.posix.ProcessGroup;
import io.dotkv.cli.posix.QuitSignal;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Runs the command of {@code dotkv lock}, passes signals on to it, and carries out its {@link JobSupervision}. */
final class LockedJob implements AutoCloseable {
    private static final long LOOK_MILLIS = 25;
    private static final List<Signal> CAUGHT = List.of(
            Signal.TERM, Signal.INT, Signal.HUP, Signal.USR1, Signal.USR2, Signal.ALRM, Signal.WINCH, Signal.TSTP);

    private final Console console;
    private final JobSupervision.Periods periods;
    private final JobSupervision supervision;
    private final Signals signals = new Signals();
    private final BlockingQueue<Signal> caught = new ArrayBlockingQueue<>(64);

    /** From now on, signals are for the job. */
    LockedJob(Console console, JobSupervision.Periods periods) {
        this.console = console;
        this.periods = periods;
        this.supervision = new JobSupervision(periods);
        CAUGHT.forEach(signal -> signals.on(signal, () -> {
            var _ = caught.offer(signal);
        }));
    }

    /** Returns the exit code, when the lock can be given up. */
    int run(List<String> command, long token, Supplier<Duration> leaseLeft) throws InterruptedException {
        try (ProcessGroup job = ProcessGroup.start(command, "DOTKV_LOCK_TOKEN=" + token, periods.lostGrace());
                QuitSignal quit = new QuitSignal()) {
            int exitCode = supervise(job, quit, leaseLeft);
            if (supervision.isLost()) {
                console.say("the lease could not be kept alive, so the command was stopped.");
                return ExitCode.LOCK_LOST;
            } else if (supervision.isKilled()) {
                console.say("the command did not end within --grace, so it was killed.");
            } else if (job.isRunning()) {
                console.say("the command has left processes in the background; they go on without the lock.");
            }
            return exitCode;
        } catch (NotStarted failure) {
            console.say(DisplayText.line(String.valueOf(failure.getMessage())));
            return failure.isNotFound() ? ExitCode.COMMAND_NOT_FOUND : ExitCode.COMMAND_NOT_RUN;
        }
    }

    private int supervise(ProcessGroup job, QuitSignal quit, Supplier<Duration> leaseLeft) throws InterruptedException {
        long startNanos = System.nanoTime();
        while (true) {
            Signal signal = quit.hasCome() ? Signal.QUIT : caught.poll(LOOK_MILLIS, TimeUnit.MILLISECONDS);
            Duration now = Duration.ofNanos(System.nanoTime() - startNanos);
            if (signal != null) {
                pass(signal, job, now);
            }
            OptionalInt exitCode = job.poll();
            supervision.next(now, leaseLeft.get(), exitCode).forEach(job::signalAll);
            if (exitCode.isPresent() && (!supervision.isStopping() || supervision.isKilled() || !job.isRunning())) {
                return exitCode.getAsInt();
            }
        }
    }

    private void pass(Signal signal, ProcessGroup job, Duration now) {
        if (signal == Signal.TERM || signal == Signal.INT) {
            supervision.askedToStop(signal, now);
            job.signalAll(signal);
            job.signalAll(Signal.CONT);
        } else if (signal == Signal.WINCH) {
            job.signalAll(signal);
        } else if (signal == Signal.TSTP) {
            console.say("the command is not suspended, because it would lose its lock.");
        } else {
            job.signalCommand(signal);
        }
    }

    @Override
    public void close() {
        signals.close();
    }
}
