import com.google.common.collect.Iterables;
import com.google.protobuf.ByteString;
import io.dotkv.client.DotKv;
import io.dotkv.proto.replication.v1.GetRequest;
import io.dotkv.proto.replication.v1.ReplicationServiceGrpc;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;

/** Uses the client, and the libraries that it gets through it. */
public class Stubs {
    public static void main(String[] arguments) {
        ManagedChannel channel = NettyChannelBuilder.forTarget(arguments[0]).usePlaintext().build();
        try (DotKv db = DotKv.connect(arguments[0])) {
            db.keys().put("stubs", "hello");
            GetRequest get = GetRequest.newBuilder().setRawKey(ByteString.copyFromUtf8("stubs")).build();
            var values = ReplicationServiceGrpc.newBlockingStub(channel).get(get).getValuesList();
            System.out.println(Iterables.getLast(values).getValue());
        } finally {
            channel.shutdownNow();
        }
    }
}
