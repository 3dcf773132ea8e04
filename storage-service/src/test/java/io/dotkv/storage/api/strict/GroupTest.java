package io.dotkv.storage.api.strict;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.types.ImpossibleChangeException;
import java.util.List;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GroupTest {
    private static final Bytes A = Bytes.utf8("a");
    private static final Bytes B = Bytes.utf8("b");
    private static final Transaction ADD = Transaction.of(add(A, 1));

    private final ProposalAges ages = new ProposalAges();
    private Group group = Group.empty(0);

    private static Transaction.Change add(Bytes key, long amount) {
        return new Transaction.Increment(key, amount, 0, Long.MAX_VALUE, 0);
    }

    private Receipt apply(Transaction transaction, String id) throws ImpossibleChangeException {
        group = group.apply(transaction, TransactionId.of(id));
        return group.receipt(TransactionId.of(id)).orElseThrow();
    }

    @ParameterizedTest
    @CsvSource({"a,a", "{t}a,{t}", "x{t}{u},{t}", "{}a,{}a", "a{b,a{b", "}{t},{t}"})
    void theFirstTagNamesTheGroup(String key, String name) {
        assertThat(KeySpace.groupOf(Bytes.utf8(key))).isEqualTo(Bytes.utf8(name));
    }

    @Test
    void aChangeThatFailsUndoesThoseBeforeItAndStaysFailedForItsRetry() throws Exception {
        Transaction transfer = new Transaction(List.of(), List.of(add(B, 1), add(A, -1)));
        assertThat(apply(transfer, "1").status()).isEqualTo(Receipt.Status.OUT_OF_BOUNDS);
        assertThat(group.entries()).isEmpty();
        apply(ADD, "2");
        assertThat(apply(transfer, "1").isApplied()).isFalse();
        assertThat(apply(transfer, "3").numbers()).containsExactly(1L, 0L);
    }

    @Test
    void aPutCanKeepTheTimeThatIsLeft() throws Exception {
        apply(Transaction.of(new Transaction.Put(A, A, 1_000)), "1");
        group = group.after(400, 400);
        apply(Transaction.of(new Transaction.Put(A, B, Transaction.Put.KEEP_TTL)), "2");
        apply(Transaction.of(new Transaction.Put(B, B, Transaction.Put.KEEP_TTL)), "3");
        assertThat(group.entry(A)).contains(new Group.Entry(B, 2, 600));
        assertThat(group.entry(B)).contains(new Group.Entry(B, 3, 0));
    }

    @Test
    void numbersDoNotOverflowAndGroupsAreBounded() throws Exception {
        apply(ADD, "1");
        assertThat(apply(
                                Transaction.of(new Transaction.Increment(
                                        A, Long.MAX_VALUE, Long.MIN_VALUE, Long.MAX_VALUE, 0)),
                                "2")
                        .status())
                .isEqualTo(Receipt.Status.OUT_OF_BOUNDS);
        assertThat(apply(Transaction.of(new Transaction.Put(B, Bytes.wrap(new byte[Group.MAX_BYTES]), 0)), "3")
                        .status())
                .isEqualTo(Receipt.Status.GROUP_FULL);
    }

    @Test
    void noReceiptIsDroppedWithinItsTime() throws Exception {
        for (int id = 0; id < Group.MAX_RECEIPTS; id++) {
            apply(ADD, "id" + id);
        }
        group = group.after(89_999, 89_999);
        assertThatThrownBy(() -> apply(ADD, "more")).hasMessageContaining(Group.TOO_MANY_IDS);
        assertThat(apply(ADD, "id0").numbers()).containsExactly(1L);
        assertThat(group.after(1, 1).receipts()).isEmpty();
    }

    @Test
    void countedIdsKeepOneReceiptAndAreNeverAppliedTwice() throws Exception {
        apply(ADD, "c#1");
        apply(ADD, "c#2");
        assertThat(group.receipts()).hasSize(1);
        assertThatThrownBy(() -> apply(ADD, "c#1")).hasMessageContaining("higher number");
        assertThatThrownBy(() -> apply(Transaction.of(add(A, 2)), "c#2")).hasMessageContaining("another change");
    }

    @Test
    void aGroupForgetsOnlySingleIdsAndKnowsForHowLongPagesHaveThem() throws Exception {
        apply(ADD, "early");
        Receipt moved = apply(ADD, "moved");
        apply(ADD, "c#1");
        apply(ADD, "late");
        group = group.apply(Transaction.of(new Transaction.Forget(1, 3)), TransactionId.NONE);

        assertThat(group.receipts()).extracting(Receipt::version).containsExactly(1L, 3L, 4L);
        assertThat(group.after(89_999, 89_999).mayHaveForgotten(moved.id())).isTrue();
        assertThat(group.after(90_000, 90_000).mayHaveForgotten(moved.id())).isFalse();
        assertThat(group.recall(moved).apply(ADD, moved.id()).entries()).isEqualTo(group.entries());
    }

    @Test
    void onlyUsersAndPagesNeedTheSecondFormat() throws Exception {
        apply(ADD, "id");
        Group withUser = group.apply(ADD, TransactionId.of("other").ofUser("ann"));
        Group withPages = group.apply(Transaction.of(new Transaction.Forget(0, 1)), TransactionId.NONE);

        assertThat(formatOf(group)).isEqualTo(1);
        assertThat(formatOf(withUser)).isEqualTo(2);
        assertThat(formatOf(withPages)).isEqualTo(2);
        assertThat(formatOf(withPages.after(90_000, 90_000))).isEqualTo(1);
        assertThat(Proposal.decodeReceipts(Proposal.encode(withUser.receipts())))
                .isEqualTo(withUser.receipts());
    }

    private static int formatOf(Group state) throws Exception {
        Proposal proposal = new Proposal(new PartitionBallot(1, 2, 3, 4), new Dot(new Actor(3, 1), 5), 1, 2, state);
        assertThat(Proposal.decode(proposal.encode())).isEqualTo(proposal);
        return proposal.encode().array()[0];
    }

    @Test
    void anAgeCountsOnlyForProposalsThatWereMadeBefore() {
        Actor proposer = new Actor(3, 1);
        LongFunction<Proposal> madeAt =
                millis -> new Proposal(PartitionBallot.NONE, new Dot(proposer, 5), 0, millis, group);
        ProposalAges acceptor = new ProposalAges();
        acceptor.add(Proposal.timeOf(madeAt.apply(1_000).encode()).orElseThrow(), 50_000);
        acceptor.add(new ProposalAges.Age(proposer, 900, 0), 51_000);
        acceptor.at(52_000).forEach(age -> ages.add(age, -7_000));

        assertThat(ages.of(madeAt.apply(400), -4_000)).isBetween(5_595L, 5_600L);
        // The clock of the proposer may have stood still since.
        assertThat(ages.of(madeAt.apply(1_001), -4_000)).isZero();
    }

    @Test
    void aProposalSurvivesItsEncodingAndAnotherProposerExpiresNothingEarly() throws Exception {
        apply(Transaction.of(new Transaction.Increment(A, -7, -9, 0, 5_000)), "c#1");
        Proposal proposal =
                new Proposal(new PartitionBallot(1, 2, 3, 4), new Dot(new Actor(3, 1), 5), 1_000, -6, group);
        assertThat(Proposal.decode(proposal.encode())).isEqualTo(proposal);
        assertThat(Proposal.dueMillis(proposal.encode())).isEqualTo(6_000);
        assertThat(proposal.groupAt(new Actor(3, 1), 0, 4_994, ages).entries()).isEmpty();
        assertThat(proposal.groupAt(new Actor(3, 2), 65_999, 1L << 40, ages).entries())
                .hasSize(1);
        assertThat(proposal.groupAt(new Actor(3, 2), 66_000, 0, ages).entries()).isEmpty();
    }
}
