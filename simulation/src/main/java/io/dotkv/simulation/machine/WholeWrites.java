package io.dotkv.simulation.machine;

import io.dotkv.kernel.ports.RandomSource;

/** Writes that are done as a whole or not at all: those of the small files, and the batches of a model. */
class WholeWrites implements WriteFaults {
    final RandomSource random;

    WholeWrites(RandomSource random) {
        this.random = random;
    }

    @Override
    public void dieDuring(Runnable write) {
        if (random.nextInt(2) == 0) {
            write.run();
        }
    }

    @Override
    public void writeDespite(SimulatedDisk.Trouble trouble, Runnable write) {
        if (trouble == SimulatedDisk.Trouble.FULL) {
            throw new DiskFault("no space is left on the disk");
        }
        dieDuring(write);
        throw new DiskFault("the disk failed");
    }
}
