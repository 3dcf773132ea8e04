package io.dotkv.cluster.api.layout;

import io.dotkv.kernel.NodeId;

/**
 * The properties of a member that determine its part of the layout.
 *
 * @param number its node number, from 1
 * @param zone what fails together with it, such as a rack or a data centre; members of one zone have equal text
 * @param capacity its share of the data in proportion to those of the others, from 1; 0 for a member that holds nothing
 */
public record LayoutMember(int number, String zone, int capacity) {

    public LayoutMember {
        if (number < 1) {
            throw new IllegalArgumentException("a node number is 1 or more, not " + number);
        }
        if (capacity < 0 || capacity > NodeId.MAX_CAPACITY) {
            throw new IllegalArgumentException("a capacity is 0 to " + NodeId.MAX_CAPACITY + ", not " + capacity);
        }
    }
}
