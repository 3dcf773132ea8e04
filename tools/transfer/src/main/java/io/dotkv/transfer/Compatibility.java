package io.dotkv.transfer;

import io.dotkv.cli.api.Console;
import io.dotkv.client.DotKv;
import io.dotkv.client.call.DotKvException;
import io.dotkv.client.call.ErrorCode;
import io.dotkv.client.data.Bytes;
import io.dotkv.client.data.Codec;
import io.dotkv.client.data.DatabaseCodec;
import java.time.Duration;
import java.util.concurrent.CompletionException;

/** Finds out what a cluster cannot take, or does not show to Redis clients. */
public final class Compatibility {

    private Compatibility() {}

    /** Whether a call has failed because a node runs a release without its kind of data. */
    public static boolean needsUpgrade(Throwable thrown) {
        return (thrown instanceof CompletionException ? thrown.getCause() : thrown) instanceof DotKvException failure
                && (failure.code() == ErrorCode.UNIMPLEMENTED
                        || failure.reason().equals("UPGRADE_UNFINISHED"));
    }

    /** Tells the person if a key that was written is in a database that Redis clients do not see. It never fails. */
    public static void warnIfHidden(DotKv db, Bytes key, Console console) {
        int database = DatabaseCodec.databaseOf(key);
        try {
            if (database != 0
                    && db.withTimeout(Duration.ofSeconds(2))
                            .collections(Codec.binary(), Codec.binary())
                            .isHidden(key)) {
                console.say("database " + database
                        + " is the strict one of this cluster, so Redis clients do not see the keys that were written to it. They appear after \"dotkv cluster database "
                        + database + " --ordinary\".");
            }
        } catch (DotKvException _) {
            console.say("it is not known whether database " + database
                    + " is the strict one. If so, Redis clients do not see the keys that were written to it.");
        }
    }
}
