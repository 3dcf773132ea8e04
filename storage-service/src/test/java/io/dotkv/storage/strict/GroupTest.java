package io.dotkv.storage.strict;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.types.ImpossibleChangeException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GroupTest {
    private static final Bytes A = Bytes.utf8("a");
    private static final Bytes B = Bytes.utf8("b");
    private static final Transaction ADD = Transaction.of(add(A, 1));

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
        assertThatThrownBy(() -> apply(ADD, "more")).hasMessageContaining("NAME#NUMBER");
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
    void aProposalSurvivesItsEncodingAndAnotherProposerExpiresNothingEarly() throws Exception {
        apply(Transaction.of(new Transaction.Increment(A, -7, -9, 0, 5_000)), "c#1");
        Proposal proposal =
                new Proposal(new PartitionBallot(1, 2, 3, 4), new Dot(new Actor(3, 1), 5), 1_000, -6, group);
        assertThat(Proposal.decode(proposal.encode())).isEqualTo(proposal);
        assertThat(Proposal.dueMillis(proposal.encode())).isEqualTo(6_000);
        assertThat(proposal.groupAt(new Actor(3, 1), 0, 4_994).entries()).isEmpty();
        assertThat(proposal.groupAt(new Actor(3, 2), 65_999, 1L << 40).entries())
                .hasSize(1);
        assertThat(proposal.groupAt(new Actor(3, 2), 66_000, 0).entries()).isEmpty();
    }
}
