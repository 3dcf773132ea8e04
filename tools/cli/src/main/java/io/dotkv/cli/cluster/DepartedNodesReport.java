package io.dotkv.cli.cluster;

import io.dotkv.client.admin.cluster.DepartedNode;

/** Formats departed nodes. Pure. */
final class DepartedNodesReport {
    private DepartedNodesReport() {}

    /** How it went. Never "left", which could be read as stopped for a while. */
    static String words(DepartedNode gone) {
        return switch (gone.how()) {
            case LEFT_FOR_GOOD -> "left for good";
            case REMOVED -> "removed for good";
            case UNKNOWN -> "gone for good";
        };
    }

    /** The places that it still has in the layout. */
    static String places(DepartedNode gone) {
        return gone.partitions() > 0 ? gone.partitions() + " to move" : "-";
    }
}
