package io.dotkv.client.admin.backup;

import io.dotkv.client.admin.security.PolicyRestore;
import java.util.Optional;

/**
 * What a restore has done, in rows. A group of strict keys is one row, and so is an element of a large collection.
 *
 * @param equal those that were there already
 * @param kept those of which the cluster has other contents, which stay
 * @param expired those that were skipped because they have expired
 * @param doneBefore those that an earlier run of this restore has passed
 * @param sequences those that were raised
 * @param sessions leases, locks and consumer groups, which are not restored
 * @param users what became of the users, if they were asked for
 */
public record RestoreResult(
        long written,
        long equal,
        long kept,
        long expired,
        long doneBefore,
        long sequences,
        long sessions,
        Optional<PolicyRestore> users) {}
