package io.dotkv.replication.epoch;

import io.dotkv.storage.api.HomeCall.PollAnswer;
import io.dotkv.storage.api.HomePromise;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * What the replicas of a group have answered to a poll so far.
 *
 * @param slow the set of the replicas that count as alive even without an answer
 */
record PollAnswers(List<Optional<PollAnswer>> byReplica, long slow) {

    static PollAnswers of(HomeGroup group, Canvass<PollAnswer> canvass) {
        return new PollAnswers(
                IntStream.range(0, group.replicas().size())
                        .mapToObj(canvass::answerOf)
                        .toList(),
                group.which(canvass::isSlow));
    }

    Optional<PollAnswer> answerOf(int replica) {
        return byReplica.get(replica);
    }

    /** The promise of each replica for the request with this index. */
    List<HomePromise> promisesFor(int request) {
        List<HomePromise> promises = new ArrayList<>(byReplica.size());
        for (Optional<PollAnswer> answer : byReplica) {
            HomePromise missing = (slow >>> promises.size() & 1) != 0 ? HomePromise.UNKNOWN : HomePromise.ABSENT;
            promises.add(answer.isPresent() ? answer.get().promises().get(request) : missing);
        }
        return promises;
    }
}
