package io.dotkv.simulation.machine;

import org.jspecify.annotations.Nullable;

/** A machine with an address in the network, on which a process can run. */
public final class Host {
    private final String name;
    private final int number;
    private String address;
    private @Nullable NodeProcess running;

    /** @param number counts the hosts of a network, from 0 */
    Host(String name, int number) {
        this.name = name;
        this.number = number;
        this.address = name + ":3000";
    }

    public String name() {
        return name;
    }

    int number() {
        return number;
    }

    /** Where it is reached at present. */
    public String address() {
        return address;
    }

    void moveTo(String other) {
        address = other;
    }

    /** The process that runs there now, or null. */
    @Nullable
    NodeProcess running() {
        return running;
    }

    void run(@Nullable NodeProcess process) {
        running = process;
    }

    @Override
    public String toString() {
        return name;
    }
}
