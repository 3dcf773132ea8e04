package io.dotkv.replication.api;

import java.util.concurrent.CompletionStage;

/** What a coordinator tells operators about the homes of its region. Asking changes no home. Any thread. */
public interface HomeReports {
    /** Asks the replicas of all partitions. The answer is empty until the node knows a layout. */
    CompletionStage<HomeCensus> census();

    /** The changes that this coordinator has seen. It sees them only when it has commands. */
    HomeHistory history();
}
