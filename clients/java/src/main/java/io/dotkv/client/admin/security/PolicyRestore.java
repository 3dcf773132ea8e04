package io.dotkv.client.admin.security;

import java.util.List;

/**
 * What a restore adds to the policy of a cluster, see {@link SecurityAdmin#restore}.
 *
 * @param addedUsers the users that the cluster lacks
 * @param keptUsers those that have other roles or limits there, and keep them
 * @param revocations those that it lacks
 */
public record PolicyRestore(List<String> addedUsers, List<String> keptUsers, List<CertificateId> revocations) {}
