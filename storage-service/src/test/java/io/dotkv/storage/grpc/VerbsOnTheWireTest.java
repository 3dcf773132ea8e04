package io.dotkv.storage.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.TextFormat;
import io.dotkv.kernel.Feature;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.proto.storage.v1.Call;
import io.dotkv.proto.storage.v1.ExecuteRequest;
import io.dotkv.storage.api.HomeCall;
import io.dotkv.storage.api.KeyDot;
import io.dotkv.storage.api.StorageCall;
import io.dotkv.storage.grpc.verbs.HomeVerbs;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** A storage of format 7 gets the same calls with the verbs and words that it expects. */
class VerbsOnTheWireTest extends CallsOnTheWireTest {
    private final List<String> lines = new ArrayList<>();

    @Override
    int format() {
        return 7;
    }

    @Override
    <R> void cross(StorageCall<R> call, R answer) {
        assertThat(wire.cross(call, answer).getExecute().getCommandsList())
                .isNotEmpty()
                .allSatisfy(command -> {
                    assertThat(command.hasLatch()).isFalse();
                    lines.add(command.getVerb()
                            + command.getArgumentsList().stream()
                                    .map(word -> " " + TextFormat.escapeBytes(word))
                                    .collect(Collectors.joining()));
                });
    }

    @Test
    @SuppressWarnings("JUnitMethodInvoked") // The inherited tests make the calls whose words are compared.
    void theWordsAreThoseOfTheLastRelease() {
        requestsOnLatchesCross();
        eachCallToAHomeAndItsAnswerCross();

        assertThat(lines)
                .startsWith(
                        ".hold",
                        ".tryhold",
                        ".renew note",
                        ".release",
                        ".commit \\001\\002\\003 2 hold",
                        ".commit \\001\\002\\003 2 ",
                        ".replicated \\001\\002\\003",
                        ".unreplicated",
                        ".drain",
                        ".drain",
                        ".reportload 2 300");
    }

    @Test
    void theCallsOfAMixedClusterAreVerbsForItsUpgradedNodesToo() {
        List<KeyDot> named = List.of(new KeyDot(KEY, EVENT), new KeyDot(Key.of("other"), EVENT));
        try (Crossing upgraded = new Crossing(Feature.CURRENT_FORMAT)) {
            long due = upgraded.deadlineNanos();
            List<Call> sent = List.of(
                    upgraded.cross(new HomeCall.Confirmed(1, named, true, due), true),
                    upgraded.cross(new HomeCall.AwaitConfirmed(1, named, due), false),
                    upgraded.cross(new HomeCall.FetchUnconfirmed(1, named.getFirst(), due), Optional.empty()),
                    upgraded.cross(new HomeCall.FetchUnconfirmed(1, named.getFirst(), due), Optional.of(WRITES)));

            assertThat(sent)
                    .map(call -> call.getExecute().getCommands(0).getVerb())
                    .containsExactly(".confirmed", ".awaitconfirmed", ".fetchunconfirmed", ".fetchunconfirmed");
        }
    }

    @Test
    void aCommitWithoutItsWordsIsMalformed() {
        ExecuteRequest.Builder request = ExecuteRequest.newBuilder().setPlacement(1);
        request.addCommandsBuilder().setVerb(".commit").setKey(ByteString.copyFromUtf8("k"));

        assertThatThrownBy(() -> HomeVerbs.serve(request.build(), deadline, new ScriptedStorage()))
                .isInstanceOf(MalformedException.class);
    }
}
