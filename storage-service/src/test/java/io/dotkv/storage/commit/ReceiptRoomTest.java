package io.dotkv.storage.commit;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.kernel.Bytes;
import io.dotkv.storage.api.CallReceipt;
import io.dotkv.storage.api.CallTicket;
import org.junit.jupiter.api.Test;

class ReceiptRoomTest {

    @Test
    void aSenderWithASlowCallDisplacesOnlyItsOwnReceipts() {
        ReceiptTable table = new ReceiptTable(10_000);
        CallReceipt ofOther = CallReceipt.answered(new CallTicket(1, 5, 5, 0), Bytes.EMPTY);
        CallTicket slow = new CallTicket(2, 1, 1, 0);
        table.add(ofOther);

        for (int number = 2; number < 1_000; number++) {
            table.add(CallReceipt.answered(new CallTicket(2, number, 1, 0), Bytes.EMPTY));
        }

        assertThat(table.find(ofOther.ticket())).isEqualTo(ofOther);
        assertThat(table.find(slow)).isEqualTo(CallReceipt.unknown(slow));
    }
}
