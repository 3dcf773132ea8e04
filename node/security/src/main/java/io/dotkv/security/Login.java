package io.dotkv.security;

import io.dotkv.replication.api.Access;
import io.dotkv.replication.api.Principal;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The credentials of one client, and the caller that they name at present. A protocol gets one from
 * {@link NodeSecurity#login}, and passes it with each operation for as long as it likes: the credentials are checked
 * anew after each change of the policy, and after a second. Any thread.
 */
final class Login implements Principal {

    /** The login of the present gRPC call. */
    static final io.grpc.Context.Key<Principal> KEY = io.grpc.Context.keyWithDefault("dotkv-login", ANONYMOUS);

    private final AccessControl control;
    private final Function<Caller, Caller> again;
    private volatile Checked last;
    private volatile BytesInFlight bytes = BytesInFlight.UNLIMITED;

    private record Checked(long round, Caller caller) {}

    /** @param credentials finds the caller, or refuses with a {@link DeniedException} */
    Login(AccessControl control, Supplier<Caller> credentials) {
        this(control, credentials, _ -> credentials.get());
    }

    /** @param again finds the caller at each later check, from the one at the check before */
    Login(AccessControl control, Supplier<Caller> credentials, Function<Caller, Caller> again) {
        this.control = control;
        this.again = again;
        this.last = new Checked(control.round(), credentials.get());
    }

    /** The caller as it was last seen. Whoever has no login is anonymous. */
    static Caller callerOf(Principal principal) {
        return principal instanceof Login login ? login.caller() : Caller.ANONYMOUS;
    }

    Caller caller() {
        return last.caller;
    }

    /** The caller with its present roles, or a {@link DeniedException} if the credentials are valid no more. */
    Caller current() {
        Checked known = last;
        long round = control.round();
        if (known.round != round || known.caller.kind() == Caller.Kind.ANONYMOUS) {
            known = new Checked(round, again.apply(known.caller));
            last = known;
        }
        return known.caller;
    }

    /** Makes this the login of one connection, whose bytes count for its user. */
    BytesInFlight countBytes() {
        if (caller().kind() == Caller.Kind.USER) {
            bytes = control.quotaOf(caller().user()).shareOf(() -> caller().user());
        }
        return bytes;
    }

    BytesInFlight bytes() {
        return bytes;
    }

    @Override
    public String name() {
        return caller().user().getName();
    }

    @Override
    public boolean has(Access access) {
        return control.isExempt(caller()) || caller().has(access);
    }

    @Override
    public boolean hasRateLimit() {
        return caller().user().getLimits().getRequestsPerSecond() != 0;
    }
}
