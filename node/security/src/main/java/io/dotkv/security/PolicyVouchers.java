package io.dotkv.security;

import io.dotkv.replication.api.Principal;
import io.dotkv.security.policy.AccessPolicy;
import io.dotkv.security.policy.PolicyRegister;
import io.dotkv.tls.DeniedException;
import org.jspecify.annotations.Nullable;

/** The vouchers of a node with certificates or a password. */
record PolicyVouchers(AccessControl control, PolicyRegister register) implements Vouchers {

    @Override
    public @Nullable Voucher vouchFor(Principal client) {
        Caller caller = Caller.ANONYMOUS;
        if (client instanceof Login login) {
            try {
                caller = login.current();
                login.bytes().requireRoom();
            } catch (DeniedException denial) {
                return null;
            }
        }
        if (caller.kind() == Caller.Kind.ANONYMOUS) {
            return control.isExempt(caller) ? Voucher.ANONYMOUS : null;
        }
        return new Voucher(caller.user().getName(), caller.isUnrestricted(), revision());
    }

    /** While security is not enforced, a peer without credentials can call. It cannot speak for a user. */
    @Override
    public @Nullable Principal admit(Principal peer, Voucher voucher) {
        if (voucher.name().isEmpty()) {
            return control.isExempt(Caller.ANONYMOUS) ? new Login(control, () -> Caller.ANONYMOUS) : null;
        } else if (!Login.callerOf(peer).isUnrestricted() || revision() < voucher.policyRevision()) {
            return null;
        }
        try {
            return new Login(
                    control, () -> voucher.isNode() ? Caller.node(voucher.name()) : control.user(voucher.name()));
        } catch (DeniedException denial) {
            return null;
        }
    }

    private long revision() {
        return register.known().map(AccessPolicy::revision).orElse(0L);
    }
}
