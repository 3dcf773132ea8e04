package io.dotkv.cli.backup;

import io.dotkv.client.DotKv;
import io.dotkv.client.admin.security.PolicyRestore;
import io.dotkv.client.admin.security.SecurityAdmin;
import io.dotkv.client.call.RefusedException;
import io.dotkv.client.call.Retry;
import io.dotkv.client.data.Bytes;
import io.dotkv.proto.security.v1.Policy;
import java.util.function.BiFunction;

/** Adds the users and revocations of a backup to the policy of a cluster. */
final class UserRestore {
    private UserRestore() {}

    /** Changes nothing, and fails if the restore would. */
    static void check(DotKv db, Policy saved) throws BackupException {
        var _ = run(db, saved, SecurityAdmin::planRestore);
    }

    static PolicyRestore apply(DotKv db, Policy saved) throws BackupException {
        return run(db, saved, SecurityAdmin::restore);
    }

    private static PolicyRestore run(DotKv db, Policy saved, BiFunction<SecurityAdmin, Bytes, PolicyRestore> step)
            throws BackupException {
        try {
            return step.apply(db.withRetry(Retry.ROUNDS).admin().security(), Bytes.copyOf(saved.toByteArray()));
        } catch (RefusedException refused) {
            if (refused.reason().equals("WOULD_CUT_OFF")) {
                throw new BackupException("no user was restored: " + refused.getMessage()
                        + " Renew their certificates first, or restore without --users.");
            }
            throw refused;
        }
    }
}
