package io.dotkv.kernel.system;

/**
 * A daemon thread that may wait for the disk, unlike an event loop. Where such a thread would hand a short task to an
 * idle thread and wait for the answer, it can do the task itself.
 */
public final class WorkerThread extends Thread {

    /** @param stackBytes 0 for the default */
    public WorkerThread(Runnable task, String name, long stackBytes) {
        super(null, task, name, stackBytes);
        setDaemon(true);
    }

    public static boolean isCurrent() {
        return currentThread() instanceof WorkerThread;
    }
}
