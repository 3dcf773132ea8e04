package io.dotkv.cli.api;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Lets a long command print its results so far when it is stopped by SIGINT or SIGTERM. The process then ends as the
 * signal demands, with exit code 130 or 143.
 *
 * <p>Threading: the action runs on a thread of its own, once at most, while the command goes on; nothing of it runs
 * after {@link #close} has returned, unless it had begun before.
 */
public final class Interruption implements AutoCloseable {
    /** Hears of those that a command makes, where Ctrl-C stops the command and not the process. */
    public static final ScopedValue<Consumer<Interruption>> LISTENER = ScopedValue.newInstance();

    private final Runnable action;
    private final Thread hook = new Thread(this::show, "interruption");
    private final AtomicBoolean isOver = new AtomicBoolean();
    private volatile boolean begun;

    private Interruption(Runnable action) {
        this.action = action;
    }

    /** From now until it is closed, a signal runs this action. */
    public static Interruption showing(Runnable show) {
        Interruption interruption = new Interruption(show);
        Runtime.getRuntime().addShutdownHook(interruption.hook);
        if (LISTENER.isBound()) {
            LISTENER.get().accept(interruption);
        }
        return interruption;
    }

    /** Runs the action as a signal does, unless it has run or this is closed. */
    public void show() {
        if (isOver.compareAndSet(false, true)) {
            begun = true;
            action.run();
        }
    }

    /** Whether a signal came: then the action shows what there is, and the command need not. */
    public boolean begun() {
        return begun;
    }

    @Override
    public void close() {
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
            isOver.set(true);
        } catch (IllegalStateException ending) {
            begun = true;
        }
    }
}
