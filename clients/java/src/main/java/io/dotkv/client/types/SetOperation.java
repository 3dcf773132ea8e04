package io.dotkv.client.types;

/** How the sets of several keys are combined. */
public enum SetOperation {
    /** The elements that are in at least one set. */
    UNION,
    /** The elements that are in all sets. */
    INTERSECTION,
    /** The elements of the first set that are in no other. */
    DIFFERENCE
}
