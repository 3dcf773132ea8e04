package io.dotkv.simulation;

import io.dotkv.cluster.api.BootGrants;
import io.dotkv.cluster.api.ClusterPeer;
import io.dotkv.cluster.api.state.BootChange;
import io.dotkv.cluster.api.state.MemberChange;
import io.dotkv.simulation.machine.FaultHooks;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** What can be planted in the boots that a region gives without the register. */
public final class BootFaults {
    private BootFaults() {}

    /** Keepers give whatever number is wanted, as if they had stored nothing. */
    public static FaultHooks keepersForgetTheirGrants() {
        return MemberFaults.ofTransport(node -> true, (address, real) -> new TamperedPeer(real) {
            @Override
            public CompletionStage<BootGrants.Answer> grantBoot(BootGrants.Request request) {
                return super.grantBoot(request)
                        .thenApply(answer ->
                                new BootGrants.Answer(request.wanted(), BootGrants.Grant.NONE, answer.agreed()));
            }
        });
    }

    /** Lets a scenario hold back the questions to keepers, and the requests for boots on their way to the register. */
    public static final class Delays {
        private final List<Runnable> held = new ArrayList<>();
        private boolean areKeepersHeld;
        private boolean isRegisterHeld;
        private ClusterPeer.@Nullable Proposal oldest;
        private @Nullable ClusterPeer newestPeer;

        public FaultHooks hooks() {
            return MemberFaults.ofTransport(node -> true, (address, real) -> new TamperedPeer(real) {
                @Override
                public CompletionStage<BootGrants.Answer> grantBoot(BootGrants.Request request) {
                    return areKeepersHeld ? new CompletableFuture<>() : super.grantBoot(request);
                }

                @Override
                public CompletionStage<Decided> propose(Proposal proposal) {
                    if (!isRegisterHeld
                            || !(proposal.change() instanceof MemberChange.Boot
                                    || proposal.change() instanceof BootChange)) {
                        return super.propose(proposal);
                    }
                    CompletableFuture<Boolean> release = new CompletableFuture<>();
                    held.add(() -> release.complete(true));
                    oldest = oldest == null ? proposal : oldest;
                    newestPeer = real;
                    return release.thenCompose(released -> real.propose(proposal));
                }
            });
        }

        public void holdKeepers(boolean isHeld) {
            areKeepersHeld = isHeld;
        }

        public void holdRegister() {
            isRegisterHeld = true;
        }

        /** The oldest request that is held reaches the register. */
        public void releaseOne() {
            held.removeFirst().run();
        }

        /** The oldest request reaches the register although its process has ended. */
        public void deliverOldest() {
            var _ = Objects.requireNonNull(newestPeer).propose(Objects.requireNonNull(oldest));
        }

        public void releaseAll() {
            isRegisterHeld = false;
            held.forEach(Runnable::run);
            held.clear();
        }
    }
}
