package io.dotkv.simulation.scenario;

import static io.dotkv.simulation.SimulatedCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.PartitionId;
import io.dotkv.simulation.ScriptedNode;
import io.dotkv.simulation.SimulatedCluster;
import io.dotkv.simulation.TamperedStorage;
import io.dotkv.storage.api.EpochRequest;
import io.dotkv.storage.api.HomeCall;
import io.dotkv.storage.api.HomeEpoch;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Storage;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The test is the coordinator, and calls the storage of n3. The home is n1, and its leases have ended. */
@Tag("simulation")
class ReplicaPromisesTest {

    private final SimulatedCluster c = SimulatedCluster.of(3);
    private final ScriptedNode n3 = c.node("n3");
    private final Storage real = n3.machine().storage();
    private final PartitionId partition = c.partitionOf("k");
    private final EpochRequest look = new EpochRequest(partition, EpochRequest.Action.LEASE, HomeEpoch.NONE);
    private HomeEpoch first = HomeEpoch.NONE;
    private long life;

    @BeforeEach
    void beginAnEpoch() {
        c.commanded("k");
        c.await(new ProgramClient(n3, UnaryOperator.identity()).pipeline(List.of("set k 1")));
        c.pass(2 * SECOND);
        life = done(real.call(poll(look))).life();
        first = promisedAfter(real, look);
    }

    @AfterEach
    void nothingIsViolated() {
        c.close();
    }

    @ParameterizedTest
    @CsvSource({"PROMISE, false", "PROMISE, true", "INHERIT, false", "INHERIT, true"})
    void ofTwoProposalsFromTheSamePollTheFirstWins(EpochRequest.Action action, boolean isPlanted) {
        Storage replica = isPlanted ? ignoringWhatIsExpected() : real;

        assertThat(promisedAfter(replica, new EpochRequest(partition, action, first, first.next(2))))
                .isEqualTo(first.next(2));
        assertThat(promisedAfter(replica, new EpochRequest(partition, action, first, first.next(3))))
                .isEqualTo(first.next(isPlanted ? 3 : 2));
    }

    private Storage ignoringWhatIsExpected() {
        return new TamperedStorage(real).on(HomeCall.Poll.class, call -> {
            EpochRequest asked = call.requests().getFirst();
            return real.call(
                    poll(new EpochRequest(partition, asked.action(), promisedAfter(real, look), asked.next())));
        });
    }

    private HomeEpoch promisedAfter(Storage replica, EpochRequest request) {
        return done(replica.call(poll(request))).promises().getFirst().promised();
    }

    private HomeCall.Poll poll(EpochRequest request) {
        return new HomeCall.Poll(c.layout().version(), List.of(request), List.of(), life, n3.deadlineNanos());
    }

    private <T> T done(CompletionStage<Outcome<T>> call) {
        Outcome<T> outcome = c.await(call);
        if (outcome instanceof Outcome.Done<T>(T value)) {
            return value;
        }
        throw new AssertionError(outcome.trouble());
    }
}
