package io.dotkv.simulation.machine;

/** How a write goes wrong. */
public interface WriteFaults {
    /** Carries out a write, or a part of it, or nothing, as when the process dies. Does not throw. */
    void dieDuring(Runnable write);

    /** Carries out a write on a disk that is failing or full, and throws a {@link DiskFault} when it fails. */
    void writeDespite(SimulatedDisk.Trouble trouble, Runnable write);
}
