package io.dotkv.replication.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.commands.Command;
import io.dotkv.commands.CommandId;
import io.dotkv.commands.Verb;
import io.dotkv.commands.Verbs;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.DatabaseKeys;
import io.dotkv.kernel.Feature;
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
            assertThat(UpgradeGate.supportedPart(run(get, unknown, get), 4)).isEqualTo(run(get));
            assertThat(UpgradeGate.supportedPart(run(unknown, get), 4)).isNull();
        }
    }

    @Test
    void aVerbPassesFromTheFormatOfItsFeatureOn() {
        for (Verb verb : Verbs.all()) {
            RunCommands run = run(Command.of(verb, OLD));
            int needed = verb.feature().firstFormat();
            for (int format = 0; format < needed; format++) {
                assertThat(UpgradeGate.supportedPart(run, format)).isNull();
                assertThat(UpgradeGate.refusal(run, format).message())
                        .startsWith("The command '" + verb + "' needs all nodes to run format " + needed);
            }
            for (int format = needed; format <= Feature.CURRENT_FORMAT; format++) {
                assertThat(UpgradeGate.supportedPart(run, format)).isSameAs(run);
            }
        }
    }

    @Test
    void aRawKeyOfAnotherDatabaseIsRefused() {
        Operation.Read read = new Operation.Read(NEW, Consistency.ONE, 0);
        assertThat(UpgradeGate.supportedPart(read, 4)).isNull();
        assertThat(UpgradeGate.refusal(read, 4).message()).startsWith("Database 2 needs all nodes");
        assertThat(UpgradeGate.supportedPart(new Operation.Read(OLD, Consistency.ONE, 0), 4))
                .isNotNull();
    }

    @Test
    void functionsAreNeitherReadNorWritten() {
        assertThat(UpgradeGate.supportedPart(new StrictOperation.ReadFunctions(Access.Role.READ, 0), 4))
                .isNull();
        assertThat(UpgradeGate.supportedPart(new StrictOperation.WriteFunctions(FunctionCatalog.EMPTY, 0, 0), 4))
                .isNull();
    }
}
