package io.dotkv.storage.replica.store;

import io.dotkv.kernel.Key;
import io.dotkv.storage.api.Refusal;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Ends a command that this replica cannot run at present. Nothing was changed. */
public final class NotServedException extends RuntimeException {

    private final Refusal.Reason reason;
    private final Refusal.Cause refusalCause;
    private final transient @Nullable Key damaged;

    public NotServedException(Refusal.Reason reason, String detail) {
        this(reason, Refusal.Cause.NONE, detail);
    }

    public NotServedException(Refusal.Reason reason, Refusal.Cause cause, String detail) {
        super(detail, null, false, false);
        this.reason = reason;
        this.refusalCause = cause;
        this.damaged = null;
    }

    public NotServedException(DamagedRowException damage) {
        super(damage.getMessage(), damage, false, false);
        this.reason = Refusal.Reason.DAMAGED;
        this.refusalCause = Refusal.Cause.NONE;
        this.damaged = damage.key();
    }

    public Refusal.Reason reason() {
        return reason;
    }

    public Refusal.Cause refusalCause() {
        return refusalCause;
    }

    /** The key of the row that is damaged, if that is the reason. */
    public Optional<Key> damaged() {
        return Optional.ofNullable(damaged);
    }
}
