package io.dotkv.storage.commit;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.commands.Command;
import io.dotkv.commands.Reply;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.storage.api.CallReceipt;
import io.dotkv.storage.api.CallTicket;
import io.dotkv.storage.api.Execution;
import io.dotkv.storage.api.ReceiptReplies;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReceiptTableTest {
    private final ReceiptTable table = new ReceiptTable(100_000);

    private static CallTicket ticket(long number, long floor) {
        return new CallTicket(7, number, floor, 1);
    }

    private static CallReceipt large(long number) {
        return CallReceipt.answered(ticket(number, 1), Bytes.wrap(new byte[60_000]));
    }

    @Test
    void aReceiptStaysUntilItsSenderWaitsForItNoMore() {
        table.add(large(1));
        table.add(CallReceipt.cancelled(ticket(3, 1)));
        assertThat(table.find(ticket(1, 1))).isEqualTo(large(1));
        assertThat(table.find(ticket(2, 1))).isNull();

        table.add(CallReceipt.cancelled(ticket(4, 3)));
        assertThat(table.find(ticket(2, 1))).isEqualTo(CallReceipt.unknown(ticket(2, 1)));
        assertThat(table.all()).doesNotContain(large(1)).contains(CallReceipt.cancelled(ticket(3, 1)));
    }

    @Test
    void aReceiptWithoutRoomIsUnknownAndNotAbsentAlsoAtTheNextHome() {
        table.add(large(1));
        table.add(large(2));
        ReceiptTable next = new ReceiptTable(100_000);
        table.all().forEach(next::add);

        assertThat(next.find(ticket(1, 1))).isEqualTo(CallReceipt.unknown(ticket(1, 1)));
        assertThat(next.find(ticket(2, 1))).isEqualTo(large(2));
        assertThat(next.find(ticket(3, 1))).isNull();
    }

    @Test
    void repliesOfEachTypeSurviveAReceipt() throws MalformedException {
        for (Reply.Shape shape : Reply.Shape.values()) {
            for (Reply.Cause cause : Reply.Cause.values()) {
                Reply reply = new Reply.Items(
                        shape,
                        List.of(
                                Reply.OK,
                                Reply.NIL,
                                Reply.NIL_ARRAY,
                                Reply.of(-1),
                                new Reply.Real(-0.5),
                                Reply.text("a"),
                                new Reply.Failed("ERR b", cause),
                                Reply.array(List.of())));
                List<Execution> ran = List.of(Execution.unchanged(reply));
                Command command = Command.of(Verbs.LLEN, Key.of("k"));

                assertThat(ReceiptReplies.executionsOf(
                                ReceiptReplies.receiptOf(ticket(1, 1), ran, 1_000), List.of(command, command)))
                        .isEqualTo(ran);
            }
        }
    }
}
