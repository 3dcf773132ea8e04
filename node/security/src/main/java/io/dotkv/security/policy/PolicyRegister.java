package io.dotkv.security.policy;

import static io.dotkv.tls.DeniedException.require;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.rpc.Code;
import io.dotkv.cluster.api.Agreement;
import io.dotkv.cluster.api.Cluster;
import io.dotkv.cluster.api.NotAgreedException;
import io.dotkv.cluster.api.state.AccessChange;
import io.dotkv.cluster.api.state.AccessRecord;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.NodeId;
import io.dotkv.proto.security.v1.Policy;
import io.dotkv.tls.DeniedException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Follows the security policy in the cluster register, and changes the policy by compare-and-set. Any thread. */
public final class PolicyRegister {
    private static final Logger LOG = LoggerFactory.getLogger(PolicyRegister.class);
    private static final int ATTEMPTS = 50;
    private static final Executor AFTER_A_PAUSE = CompletableFuture.delayedExecutor(100, TimeUnit.MILLISECONDS);

    private volatile @Nullable PolicyView newest;
    private volatile boolean isUpgraded;
    private volatile Runnable onChange = () -> {};

    private record PolicyView(Cluster cluster, Agreement agreement, AccessPolicy policy) {}

    /** Sets the listener that runs after a new policy has come into effect. The listener must not block. */
    public void onChange(Runnable listener) {
        onChange = listener;
    }

    public void follow(Cluster cluster) {
        var _ = cluster.watch(view -> {
            isUpgraded = view.agreement().isPresent() && view.tooOld().isEmpty();
            view.agreement().ifPresent(agreement -> take(cluster, agreement));
        });
    }

    private void take(Cluster cluster, Agreement agreement) {
        AccessRecord agreed = agreement.state().access();
        PolicyView before = newest;
        if (before != null && before.policy.agreed().equals(agreed)) {
            newest = new PolicyView(cluster, agreement, before.policy);
            return;
        }
        try {
            newest = new PolicyView(cluster, agreement, new AccessPolicy(agreed));
        } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
            newest = null;
            LOG.error("The {} cannot be read, so all users are refused.", agreed);
        }
        onChange.run();
    }

    /** The newest policy that this process has learned. */
    public Optional<AccessPolicy> known() {
        return Optional.ofNullable(newest).map(PolicyView::policy);
    }

    /** The newest policy. While none is known, throws a refusal that can be retried. */
    public AccessPolicy current() {
        return view().policy;
    }

    /** Whether all members understand grants that name databases. An older member would apply them to database 0. */
    public boolean areDatabasesKnown() {
        return isUpgraded;
    }

    public boolean isMember(NodeId node) {
        return view().agreement.numberOf(node).isPresent();
    }

    private PolicyView view() {
        PolicyView view = newest;
        if (view == null) {
            throw new DeniedException(
                    Code.UNAVAILABLE,
                    "NOT_READY",
                    "This process does not know the users: it has not joined a cluster yet or not reached its cluster layer.",
                    500);
        }
        return view;
    }

    /**
     * Applies a function to the newest policy. Even if the function throws or changes nothing, the register must
     * confirm the policy that the function saw, since this node's copy may be outdated.
     *
     * @return the agreed revision; fails with {@link DeniedException} or {@link NotAgreedException}
     */
    public CompletionStage<Long> update(Function<AccessPolicy, Policy> change) {
        return update(change, ATTEMPTS);
    }

    private CompletionStage<Long> update(Function<AccessPolicy, Policy> change, int attempts) {
        PolicyView view = view();
        CompletableFuture<AccessRecord> wanted =
                CompletableFuture.completedFuture(view.policy).thenApply(before -> next(before, change.apply(before)));
        return wanted.exceptionally(_ -> view.policy.agreed())
                .thenCompose(proposed -> view.cluster.agreeOn(view.agreement.clusterId(), new AccessChange(proposed)))
                .thenCompose(_ -> wanted.thenApply(AccessRecord::revision))
                .exceptionallyCompose(failure -> attempts > 1
                                && failure.getCause() instanceof NotAgreedException refused
                                && refused.refusal().isPresent()
                        ? CompletableFuture.completedFuture(attempts - 1)
                                .thenComposeAsync(left -> update(change, left), AFTER_A_PAUSE)
                        : CompletableFuture.failedFuture(failure));
    }

    private static AccessRecord next(AccessPolicy before, Policy after) {
        require(
                after.getSerializedSize() <= AccessRecord.MAX_BYTES,
                "the policy would exceed " + AccessRecord.MAX_BYTES + " bytes; revoke unused tokens, or use JWTs");
        return after.equals(before.message())
                ? before.agreed()
                : new AccessRecord(before.revision() + 1, Bytes.wrap(after.toByteArray()));
    }
}
