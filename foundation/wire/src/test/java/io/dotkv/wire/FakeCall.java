package io.dotkv.wire;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.MethodDescriptor;
import io.grpc.stub.AbstractStub;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import io.grpc.stub.StreamObserver;
import org.jspecify.annotations.Nullable;

/** A call that goes nowhere: the test is its server, and answers through the observer. */
final class FakeCall extends ClientCallStreamObserver<Object> {
    final StreamObserver<String> answers;
    int requested;
    boolean cancelled;

    private FakeCall(StreamObserver<String> answers) {
        this.answers = answers;
    }

    /** Begins a call as a generated stub does. */
    @SuppressWarnings("unchecked")
    static FakeCall begin(StreamObserver<String> answers) {
        FakeCall call = new FakeCall(answers);
        ((ClientResponseObserver<Object, String>) answers).beforeStart(call);
        return call;
    }

    /** A stub that has options and no server. */
    static final class Stub extends AbstractStub<Stub> {
        Stub() {
            this(new NoChannel(), CallOptions.DEFAULT);
        }

        private Stub(Channel channel, CallOptions options) {
            super(channel, options);
        }

        @Override
        protected Stub build(Channel channel, CallOptions options) {
            return new Stub(channel, options);
        }
    }

    private static final class NoChannel extends Channel {
        @Override
        public <Q, M> ClientCall<Q, M> newCall(MethodDescriptor<Q, M> method, CallOptions options) {
            throw new UnsupportedOperationException();
        }

        @Override
        public String authority() {
            return "nobody";
        }
    }

    @Override
    public void disableAutoRequestWithInitial(int count) {
        requested = count;
    }

    @Override
    public void request(int count) {
        requested += count;
    }

    @Override
    public void cancel(@Nullable String why, @Nullable Throwable cause) {
        cancelled = true;
    }

    @Override
    public boolean isReady() {
        return true;
    }

    @Override
    public void setOnReadyHandler(Runnable handler) {}

    @Override
    public void disableAutoInboundFlowControl() {}

    @Override
    public void setMessageCompression(boolean enable) {}

    @Override
    public void onNext(Object message) {}

    @Override
    public void onError(@Nullable Throwable failure) {}

    @Override
    public void onCompleted() {}
}
