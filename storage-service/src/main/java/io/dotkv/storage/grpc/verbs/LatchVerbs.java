package io.dotkv.storage.grpc.verbs;

import com.google.common.collect.ImmutableBiMap;
import com.google.protobuf.ByteString;
import io.dotkv.kernel.Feature;
import io.dotkv.proto.storage.v1.Command;
import io.dotkv.proto.storage.v1.ExecuteRequest;
import io.dotkv.proto.storage.v1.Latch;
import io.dotkv.proto.storage.v1.LatchAction;
import java.util.List;

/** Rewrites the requests on latches in a message as verbs, and back. The note is the only argument of such a verb. */
public final class LatchVerbs {
    private static final ImmutableBiMap<LatchAction, String> VERBS = ImmutableBiMap.of(
            LatchAction.LATCH_ACTION_ACQUIRE, ".hold",
            LatchAction.LATCH_ACTION_TRY_ACQUIRE, ".tryhold",
            LatchAction.LATCH_ACTION_RENEW, ".renew",
            LatchAction.LATCH_ACTION_RELEASE, ".release");

    private LatchVerbs() {}

    /** The request as a storage of this format understands it. */
    public static ExecuteRequest encode(ExecuteRequest request, int format) {
        if (Feature.TYPED_CALLS.isIn(format)) {
            return request;
        }
        ExecuteRequest.Builder older = request.toBuilder();
        for (Command.Builder command : older.getCommandsBuilderList()) {
            Latch latch = command.getLatch();
            String verb = VERBS.get(latch.getAction());
            if (verb != null) {
                command.clearLatch()
                        .setVerb(verb)
                        .addAllArguments(latch.getNote().isEmpty() ? List.of() : List.of(latch.getNote()));
            }
        }
        return older.build();
    }

    public static ExecuteRequest decode(ExecuteRequest request) {
        ExecuteRequest.Builder typed = null;
        for (int index = 0; index < request.getCommandsCount(); index++) {
            Command command = request.getCommands(index);
            LatchAction action = VERBS.inverse().get(command.getVerb());
            if (action != null) {
                ByteString note = command.getArgumentsCount() == 0 ? ByteString.EMPTY : command.getArguments(0);
                typed = typed == null ? request.toBuilder() : typed;
                typed.setCommands(
                        index,
                        Command.newBuilder()
                                .setKey(command.getKey())
                                .setLatch(Latch.newBuilder().setAction(action).setNote(note)));
            }
        }
        return typed == null ? request : typed.build();
    }
}
