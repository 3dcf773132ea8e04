package io.dotkv.replication.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.commands.Command;
import io.dotkv.commands.CommandId;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.DatabaseKeys;
import io.dotkv.kernel.Key;
import io.dotkv.replication.api.Access;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.FunctionCatalog;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.RunCommands;
import io.dotkv.replication.api.StrictOperation;
import io.dotkv.replication.api.UpgradeGate;
import java.util.List;
import org.junit.jupiter.api.Test;

class UpgradeGateTest {
    private static final Key OLD = Key.of("k");
    private static final Key NEW = DatabaseKeys.stored(2, OLD);

    private static RunCommands run(Command... commands) {
        return new RunCommands(List.of(commands), Consistency.ONE, new CommandId(1, 2), 0, false, 0);
    }

    @Test
    void commandsEndBeforeTheFirstNewOne() {
        Command get = Command.of("get", OLD);
        for (Command unknown : List.of(Command.of("get", NEW), Command.of(".describe", OLD, Bytes.utf8("STREAM")))) {
            assertThat(UpgradeGate.oldPart(run(get, unknown, get))).isEqualTo(run(get));
            assertThat(UpgradeGate.oldPart(run(unknown, get))).isNull();
        }
    }

    @Test
    void aRawKeyOfAnotherDatabaseIsRefused() {
        Operation.Read read = new Operation.Read(NEW, Consistency.ONE, 0);
        assertThat(UpgradeGate.oldPart(read)).isNull();
        assertThat(UpgradeGate.refusal(read).message()).startsWith("Database 2 needs all nodes");
        assertThat(UpgradeGate.oldPart(new Operation.Read(OLD, Consistency.ONE, 0)))
                .isNotNull();
    }

    @Test
    void functionsAreNeitherReadNorWritten() {
        assertThat(UpgradeGate.oldPart(new StrictOperation.ReadFunctions(Access.Role.READ, 0)))
                .isNull();
        assertThat(UpgradeGate.oldPart(new StrictOperation.WriteFunctions(FunctionCatalog.EMPTY, 0, 0)))
                .isNull();
    }
}
