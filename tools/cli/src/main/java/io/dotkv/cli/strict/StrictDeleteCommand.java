package io.dotkv.cli.strict;

import io.dotkv.proto.strict.v1.BatchRequest;
import io.dotkv.proto.strict.v1.DeleteRequest;
import io.dotkv.proto.strict.v1.Operation;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code dotkv strict delete}. */
@Command(name = "delete", description = "Deletes a strict key.")
final class StrictDeleteCommand extends StrictWriteCommand {
    @Parameters(index = "0", paramLabel = "KEY", description = "The key, as text.")
    private String key = "";

    @Mixin
    private ConditionOptions condition = new ConditionOptions();

    @Override
    BatchRequest.Builder request() {
        DeleteRequest.Builder request = DeleteRequest.newBuilder().setKey(key);
        condition.message().ifPresent(request::setOnlyIf);
        return BatchRequest.newBuilder().addOperations(Operation.newBuilder().setDelete(request));
    }
}
