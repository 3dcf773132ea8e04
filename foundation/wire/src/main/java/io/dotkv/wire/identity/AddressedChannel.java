package io.dotkv.wire.identity;

import com.google.common.util.concurrent.RateLimiter;
import io.dotkv.kernel.NodeIdentity;
import io.grpc.Attributes;
import io.grpc.CallCredentials;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ConnectivityState;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A channel to one layer of one node. Whoever else listens at the address gets no call and gives no answer: such calls
 * end with {@code UNAVAILABLE}, as if nobody listened, and the channel resolves the name and connects anew, once a
 * second.
 *
 * <p>A channel reconnects by itself, and each connection may lead to another process. So the check is made for each
 * connection, by call credentials: gRPC asks them after it has picked the connection of a call, and before it sends a
 * byte. This costs one round trip per connection, and nothing per message of a stream.
 *
 * <p>Any thread.
 */
public final class AddressedChannel extends ManagedChannel {
    private final ManagedChannel channel;
    private final String address;
    private final Supplier<NodeIdentity> meant;
    private final Identification identification;
    private final Mismatches mismatches;
    private final RateLimiter reconnections = RateLimiter.create(1);
    private @Nullable Inquiry latest;

    private record Inquiry(Attributes connection, CompletableFuture<NodeIdentity> found) {}

    /**
     * @param channel to the address; other layers of the same node may share it
     * @param meant whom calls are for, as far as that is known when they begin
     */
    public AddressedChannel(
            ManagedChannel channel,
            String address,
            Supplier<NodeIdentity> meant,
            Identification identification,
            Mismatches mismatches) {
        this.channel = channel;
        this.address = address;
        this.meant = meant;
        this.identification = identification;
        this.mismatches = mismatches;
    }

    @Override
    public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
        NodeIdentity target = meant.get();
        boolean asks = identification.needsCluster()
                || (!identification.questions().isEmpty() && !target.equals(NodeIdentity.UNKNOWN));
        return new Addressed<>(
                channel.newCall(method, asks ? options.withCallCredentials(new Verified(target)) : options), target);
    }

    /** Who is at the other end of a connection. Only the node that is meant is remembered: it stays who it is. */
    @SuppressWarnings("ReferenceEquality") // Two connections can have equal attributes.
    private CompletableFuture<NodeIdentity> identify(Attributes connection, NodeIdentity target) {
        CompletableFuture<NodeIdentity> found = new CompletableFuture<>();
        synchronized (this) {
            if (latest != null && latest.connection == connection && isOrMayBe(latest.found, target)) {
                return latest.found;
            }
            latest = new Inquiry(connection, found);
        }
        var _ = identification.ask(channel, connection, target).whenComplete((identity, failure) -> {
            if (failure != null) {
                found.completeExceptionally(failure);
                return;
            }
            if (identity.contradicts(target)) {
                mismatch(target, identity);
            } else if (identity.is(target)) {
                mismatches.remove(address, target);
            }
            found.complete(identity);
        });
        return found;
    }

    private static boolean isOrMayBe(CompletableFuture<NodeIdentity> found, NodeIdentity target) {
        return switch (found.state()) {
            case RUNNING -> true;
            case SUCCESS -> found.resultNow().is(target);
            case FAILED, CANCELLED -> false;
        };
    }

    private void mismatch(NodeIdentity target, NodeIdentity found) {
        mismatches.add(new Mismatches.Mismatch(address, target, found));
        if (reconnections.tryAcquire()) {
            channel.enterIdle();
        }
    }

    private Status refusal(NodeIdentity target, NodeIdentity found) {
        return Status.UNAVAILABLE.withDescription(
                found.contradicts(target)
                        ? "at " + address + " is " + found + ", not " + target
                        : "the process at " + address + " does not work for " + target + " yet");
    }

    /** Holds a call back until the node at the other end of its connection is known. */
    private final class Verified extends CallCredentials {
        private final NodeIdentity target;

        Verified(NodeIdentity target) {
            this.target = target;
        }

        @Override
        public void applyRequestMetadata(RequestInfo request, Executor executor, MetadataApplier call) {
            if (identification.needsCluster() && target.clusterId().isEmpty()) {
                call.fail(Status.UNAVAILABLE.withDescription("this node does not know its cluster yet"));
                return;
            }
            var _ = identify(request.getTransportAttrs(), target).whenComplete((found, failure) -> {
                if (failure != null) {
                    Status status = Status.fromThrowable(failure);
                    call.fail(Status.UNAVAILABLE.withDescription("the process at " + address
                            + " did not tell who it is (" + status.getCode() + ": " + status.getDescription() + ")"));
                } else if (found.is(target) || (identification.takesUnknown() && !found.contradicts(target))) {
                    call.apply(new Metadata());
                } else {
                    call.fail(refusal(target, found));
                }
            });
        }
    }

    /** Names the node in the request, and lets no answer of another one through. */
    private final class Addressed<Q, R> extends SimpleForwardingClientCall<Q, R> {
        private final NodeIdentity target;

        Addressed(ClientCall<Q, R> call, NodeIdentity target) {
            super(call);
            this.target = target;
        }

        @Override
        public void start(Listener<R> listener, Metadata headers) {
            IdentityHeaders.put(headers, IdentityHeaders.TO, target);
            super.start(new Answers(listener), headers);
        }

        private final class Answers extends SimpleForwardingClientCallListener<R> {
            private Optional<NodeIdentity> stranger = Optional.empty();

            Answers(Listener<R> listener) {
                super(listener);
            }

            private Optional<NodeIdentity> strangerIn(Metadata headers) {
                return IdentityHeaders.get(headers, IdentityHeaders.FROM).filter(target::contradicts);
            }

            @Override
            public void onHeaders(Metadata headers) {
                stranger = strangerIn(headers);
                if (stranger.isEmpty()) {
                    super.onHeaders(headers);
                } else {
                    cancel("another node was meant", null);
                }
            }

            @Override
            public void onMessage(R message) {
                if (stranger.isEmpty()) {
                    super.onMessage(message);
                }
            }

            @Override
            public void onClose(Status status, Metadata trailers) {
                Optional<NodeIdentity> found = stranger.or(() -> strangerIn(trailers));
                if (found.isEmpty()) {
                    super.onClose(status, trailers);
                } else {
                    mismatch(target, found.get());
                    super.onClose(refusal(target, found.get()), new Metadata());
                }
            }
        }
    }

    @Override
    public String authority() {
        return channel.authority();
    }

    @Override
    public ConnectivityState getState(boolean requestConnection) {
        return channel.getState(requestConnection);
    }

    @Override
    public void resetConnectBackoff() {
        channel.resetConnectBackoff();
    }

    @Override
    public void enterIdle() {
        channel.enterIdle();
    }

    @Override
    public ManagedChannel shutdown() {
        channel.shutdown();
        return this;
    }

    @Override
    public ManagedChannel shutdownNow() {
        channel.shutdownNow();
        return this;
    }

    @Override
    public boolean isShutdown() {
        return channel.isShutdown();
    }

    @Override
    public boolean isTerminated() {
        return channel.isTerminated();
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) throws InterruptedException {
        return channel.awaitTermination(timeout, unit);
    }
}
