package io.dotkv.storage.grpc.exchange;

import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.proto.storage.v1.Call;
import io.dotkv.proto.storage.v1.Reply;
import io.dotkv.storage.api.Confirmation;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Refusal;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.strict.PaxosCall;
import io.dotkv.storage.grpc.packed.PackedRecord;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** A call with one answer. Its {@link CallForm} says how it is encoded, and whether it may be done twice. */
public final class SingleCall<Q, T> extends PendingCall {
    private final CallForm<Q, T> form;
    private final Q request;
    private final CompletableFuture<Outcome<T>> answer;
    private boolean mayFail = true;

    SingleCall(CallForm<Q, T> form, Q request, long deadlineNanos) {
        super(deadlineNanos);
        this.form = form;
        this.request = request;
        answer = new CompletableFuture<>();
    }

    /**
     * A copy of a call for another gRPC stream to the same storage. The former call may have reached that storage, and
     * both calls share one answer.
     */
    private SingleCall(SingleCall<Q, T> former) {
        super(former);
        form = former.form;
        request = former.request;
        answer = former.answer;
    }

    public CompletionStage<Outcome<T>> answer() {
        return answer;
    }

    @Override
    boolean isProposal() {
        return request instanceof PaxosCall call && call.step() instanceof PaxosCall.Propose;
    }

    @Override
    boolean isUnwanted() {
        return answer.isDone() && (request instanceof Requests.Read || !answer.isCancelled());
    }

    @Override
    boolean mayMove() {
        return !isHandedOver() || form.isRepeatable().test(request);
    }

    @Override
    @Nullable
    PendingCall moved() {
        return mayMove() ? new SingleCall<>(this) : null;
    }

    @Override
    @Nullable
    PendingCall repeated() {
        return mayMove() && takeRightToFail() ? new SingleCall<>(this) : null;
    }

    /** True once: for the copy of the call, or for its own failure. */
    private synchronized boolean takeRightToFail() {
        boolean had = mayFail;
        mayFail = false;
        return had;
    }

    @Override
    Call.Builder encode(Call.Builder call, long nowNanos) {
        return form.encoder().encode(call, request, nowNanos);
    }

    @Override
    @Nullable
    PackedRecord pack(long nowNanos) {
        return form.packing() == null ? null : form.packing().packer().pack(id(), request, nowNanos);
    }

    @Override
    void done(Reply reply) throws MalformedException {
        require(form.isAnswer().test(reply), reply);
        answer.complete(Outcome.done(form.decoder().decode(reply, request)));
    }

    @Override
    void answered(PackedRecord row) {
        if (form.packing() == null || form.packing().row() == null) {
            super.answered(row);
            return;
        }
        try {
            answer.complete(Outcome.done(form.packing().row().decode(row, request)));
        } catch (MalformedException e) {
            malformed(e.getMessage());
        }
    }

    @Override
    void confirmed(Outcome<Confirmation> done) {
        if (form.packing() == null || form.packing().confirmation() == null) {
            super.confirmed(done);
        } else {
            answer.complete(form.packing().confirmation().apply(done));
        }
    }

    @Override
    void refuse(Refusal refusal) {
        fail(Outcome.refused(refusal));
    }

    @Override
    void unknown(String why) {
        fail(Outcome.unknown(why));
    }

    private void fail(Outcome<T> failure) {
        if (takeRightToFail()) {
            answer.complete(failure);
        }
    }
}
