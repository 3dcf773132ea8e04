package io.dotkv.kernel.simulated;

import java.util.BitSet;

/** A machine with an address in the network, on which a process can run. */
public final class Host {
    final int number;

    /** The numbers of the hosts that it cannot reach. */
    final BitSet cutTo = new BitSet();

    private final String name;
    private String address;

    /** @param number counts the hosts of a network, from 0 */
    Host(String name, int number) {
        this.name = name;
        this.number = number;
        this.address = name + ":3000";
    }

    public String name() {
        return name;
    }

    /** Where it is reached at present. */
    public String address() {
        return address;
    }

    void moveTo(String other) {
        address = other;
    }

    @Override
    public String toString() {
        return name;
    }
}
