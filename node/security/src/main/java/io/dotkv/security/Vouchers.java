package io.dotkv.security;

import io.dotkv.replication.api.Principal;
import org.jspecify.annotations.Nullable;

/** Lets one node work for the clients of another. Any thread. */
public interface Vouchers {

    /** Of a node without access control. */
    Vouchers NONE = new Vouchers() {
        @Override
        public @Nullable Voucher vouchFor(Principal client) {
            return client.equals(Principal.ANONYMOUS) ? Voucher.ANONYMOUS : null;
        }

        @Override
        public @Nullable Principal admit(Principal peer, Voucher voucher) {
            return voucher.name().isEmpty() ? Principal.ANONYMOUS : null;
        }
    };

    /** Null if this node would deny any operation of the client at present. */
    @Nullable
    Voucher vouchFor(Principal client);

    /**
     * The client of a voucher, with the roles and limits that this node knows of its user. Null if the peer may not
     * vouch, or if this node has an older policy or does not know the user.
     */
    @Nullable
    Principal admit(Principal peer, Voucher voucher);
}
