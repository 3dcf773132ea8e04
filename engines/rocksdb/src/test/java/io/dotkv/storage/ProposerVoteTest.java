package io.dotkv.storage;

import static io.dotkv.storage.StorageRig.await;
import static io.dotkv.storage.StorageRig.done;
import static io.dotkv.storage.StorageRig.soon;
import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Row;
import io.dotkv.storage.api.Outcome;
import io.dotkv.storage.api.Requests;
import io.dotkv.storage.api.engine.EngineException;
import io.dotkv.storage.api.engine.ForwardingEngine;
import io.dotkv.storage.api.strict.KeySpace;
import io.dotkv.storage.api.strict.PartitionBallot;
import io.dotkv.storage.api.strict.PaxosCall;
import io.dotkv.storage.api.strict.PaxosReply;
import io.dotkv.storage.api.strict.Transaction;
import io.dotkv.storage.api.strict.TransactionId;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How the proposer confirms its own proposal. Each test begins with one whose batch is not written yet. */
class ProposerVoteTest {
    private static final int MANY = 1_000;
    private static final Bytes KEY = Bytes.utf8("k");

    private final Semaphore syncs = new Semaphore(MANY);
    private volatile boolean isBroken;
    private StorageRig rig;
    private PartitionBallot ballot;

    @BeforeEach
    void propose(@TempDir Path folder) {
        rig = new StorageRig(folder, 1).around(engine -> new ForwardingEngine(engine) {
            @Override
            public void write(Batch batch, boolean sync) {
                syncs.acquireUninterruptibly(sync ? 1 : 0);
                if (isBroken) {
                    throw new EngineException("the disk is gone");
                }
                super.write(batch, sync);
            }
        });
        rig.start();
        ballot = done(call(PartitionBallot.NONE, proposal("first", List.of()))).ballot();
        var promise = (PaxosReply.Promised) done(call(ballot, new PaxosCall.Prepare()));
        syncs.drainPermits();
        assertThat(done(call(ballot, proposal("first", List.of(promise))))).isInstanceOf(PaxosReply.Proposed.class);
    }

    @AfterEach
    void stop() {
        syncs.release(MANY);
        rig.close();
    }

    @Test
    void itWaitsForTheBatchOfTheProposalAndForNoLaterOne() {
        var next = call(ballot, proposal("next", List.of()));
        var vote = accept();
        assertThat(vote).isNotDone();
        syncs.release();
        assertThat(done(vote)).isEqualTo(new PaxosReply.Accepted(ballot));
        assertThat(done(next)).isInstanceOf(PaxosReply.Proposed.class);
        assertThat(accept()).as("the vote for the next proposal").isNotDone();
    }

    @Test
    void aHigherPromiseBeforeTheProposalIsDurableRejectsIt() {
        var vote = accept();
        var higher = new PartitionBallot(ballot.epoch(), ballot.round() + 1, 2, ballot.placement());
        var _ = call(higher, new PaxosCall.Drain());
        syncs.release();
        assertThat(done(vote)).isEqualTo(new PaxosReply.Rejected(higher));
    }

    @Test
    void aProposalThatCannotBeWrittenIsNotConfirmed() {
        var vote = accept();
        isBroken = true;
        syncs.release();
        assertThat(await(vote)).isInstanceOf(Outcome.Unknown.class);
        assertThat(await(accept())).isNotInstanceOf(Outcome.Done.class);
    }

    private static PaxosCall.Propose proposal(String id, List<PaxosReply.Promised> promises) {
        return new PaxosCall.Propose(
                1_000, 1, Transaction.of(new Transaction.Put(KEY, KEY, 0)), TransactionId.of(id), promises);
    }

    private CompletableFuture<Outcome<PaxosReply>> accept() {
        return call(ballot, new PaxosCall.Accept(Row.EMPTY, 0));
    }

    private CompletableFuture<Outcome<PaxosReply>> call(PartitionBallot under, PaxosCall.Step step) {
        return rig.storage()
                .call(new Requests.Paxos(new PaxosCall(1, KeySpace.KEYS.row(KEY), under, step, soon())))
                .toCompletableFuture();
    }
}
