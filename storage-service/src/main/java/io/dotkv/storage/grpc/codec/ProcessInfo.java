package io.dotkv.storage.grpc.codec;

import java.util.SortedMap;

/**
 * Information about the process of a storage.
 *
 * @param version of the program; empty when it is not known
 * @param format of what the program sends to other nodes; 0 when it is not known
 * @param settings the options that are meant to be the same on all nodes, by name; can be a view of values that change
 */
public record ProcessInfo(String version, int format, SortedMap<String, String> settings) {}
