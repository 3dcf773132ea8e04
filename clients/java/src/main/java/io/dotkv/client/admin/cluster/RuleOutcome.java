package io.dotkv.client.admin.cluster;

/**
 * What has come of the change of a database's rule of partitioning.
 *
 * @param database its settings in the end
 * @param objection why the nodes have aborted the change; empty if they have not
 */
public record RuleOutcome(DatabaseInfo database, String objection) {}
