package io.dotkv.transfer.compare;

/** A database of the source, and the one of the target that should be equal to it. */
record DatabasePair(int source, int target) {}
