package io.dotkv.simulation.unbatched;

import com.google.common.collect.Lists;
import io.dotkv.kernel.PartitionId;
import io.dotkv.simulation.TamperedStorage;
import io.dotkv.storage.api.EpochRequest;
import io.dotkv.storage.api.HomeCall;
import io.dotkv.storage.api.HomeEpoch;
import io.dotkv.storage.api.HomePromise;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.Storage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * A planted fault: the promises that a coordinator gets exist only in its client of the storage, which itself learns of
 * no epoch. So coordinators use the same home only as long as they reach the same nodes.
 */
final class PrivateEpochs {
    private final Map<PartitionId, HomeEpoch> promised = new HashMap<>();
    private final Map<PartitionId, HomeEpoch> resigned = new HashMap<>();

    private PrivateEpochs() {}

    static Storage at(Storage real) {
        PrivateEpochs epochs = new PrivateEpochs();
        return new TamperedStorage(real)
                .on(HomeCall.Poll.class, call -> epochs.poll(call, real))
                .on(HomeCall.CheckLatches.class, _ -> CompletableFuture.completedFuture(Outcome.done(Long.MAX_VALUE)))
                .on(HomeCall.Commit.class, call -> real.call(withoutEpoch(call)))
                .on(Requests.Execute.class, call -> real.call(withoutEpoch(call)))
                .on(
                        Requests.Apply.class,
                        call -> real.call(new Requests.Apply(
                                call.placement(), call.delta(), call.requestId(), call.deadlineNanos())))
                .on(
                        Requests.ApplyAll.class,
                        call -> real.call(new Requests.ApplyAll(
                                call.placement(), call.writes(), call.deadlineNanos(), HomeEpoch.NONE)));
    }

    private static HomeCall.Commit withoutEpoch(HomeCall.Commit call) {
        return new HomeCall.Commit(
                call.placement(),
                call.holder(),
                call.program(),
                call.writes(),
                call.holdsBack(),
                HomeEpoch.NONE,
                call.deadlineNanos());
    }

    private static Requests.Execute withoutEpoch(Requests.Execute call) {
        return new Requests.Execute(
                call.placement(),
                call.requests(),
                call.id(),
                call.holder(),
                call.instantMillis(),
                call.mode().in(HomeEpoch.NONE),
                call.deadlineNanos(),
                call.onStaged(),
                call.ticket());
    }

    private CompletionStage<Outcome<HomeCall.PollAnswer>> poll(HomeCall.Poll call, Storage real) {
        List<EpochRequest> looks = Lists.transform(
                call.requests(), each -> new EpochRequest(each.partition(), EpochRequest.Action.LEASE, HomeEpoch.NONE));
        return real.call(new HomeCall.Poll(call.placement(), looks, List.of(), call.life(), call.deadlineNanos()))
                .thenApply(outcome -> outcome.map(answer -> {
                    List<HomePromise> promises = new ArrayList<>();
                    for (HomePromise each : answer.promises()) {
                        promises.add(each.isPresent() ? take(call.requests().get(promises.size()), each) : each);
                    }
                    return new HomeCall.PollAnswer(promises, List.of(), answer.isStopping(), answer.life());
                }));
    }

    private HomePromise take(EpochRequest request, HomePromise real) {
        if (request.action() == EpochRequest.Action.RESIGN) {
            resigned.put(request.partition(), request.expected());
        }
        HomeEpoch epoch = promised.merge(request.partition(), request.next(), HomeEpoch::max);
        return new HomePromise(
                real.standing(),
                epoch.isNone() ? List.of() : List.of(epoch),
                resigned.getOrDefault(request.partition(), HomeEpoch.NONE),
                false);
    }
}
