package io.dotkv.redis.forward.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.commands.Reply;
import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.PartitionId;
import io.dotkv.proto.program.v1.RunProgramsResponse;
import io.dotkv.redis.database.Footprint;
import io.dotkv.redis.database.Requester;
import io.dotkv.redis.forward.FromHome;
import io.dotkv.redis.forward.ProgramOutcome;
import io.dotkv.redis.session.EndedCall;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ProgramCodecTest {

    @Test
    void theDeepestReplyOfAScriptAndAllThatItLeavesArrive() throws Exception {
        Reply reply = new Reply.Items(Reply.Shape.MAP, List.of(new Reply.Real(0.5), Reply.NIL_ARRAY));
        for (int depth = 0; depth < 65; depth++) {
            reply = Reply.array(List.of(reply));
        }
        SortedMap<PartitionId, DotSet> writes = new TreeMap<>();
        writes.put(new PartitionId(3), DotSet.upTo(new Actor(1, 1), 7));
        Bytes key = Bytes.utf8("k");
        FromHome ended = new FromHome.Ended(
                9,
                List.of(new EndedCall("get", 5, "ERR", 1, 2, List.of(key))),
                new ProgramOutcome.Done(
                        reply,
                        new Footprint(Integer.MAX_VALUE, List.of(new Requester.Place(2, key)), writes, 2),
                        List.of("sha")));

        byte[] bytes = ProgramCodec.encode(ended).toByteArray();

        assertThat(ProgramCodec.decode(RunProgramsResponse.parseFrom(bytes))).isEqualTo(ended);
    }
}
