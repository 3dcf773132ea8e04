package io.dotkv.wire;

import com.google.common.base.Enums;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.proto.storage.v1.CommandReply;
import java.util.List;

/** Converts the replies of Redis commands to protobuf messages and back. */
public final class ReplyCodec {
    private ReplyCodec() {}

    public static CommandReply encode(Reply reply) {
        CommandReply.Builder message = CommandReply.newBuilder();
        switch (reply) {
            case Reply.Status(String text) -> message.setStatus(text);
            case Reply.Failed(String text, var _) -> message.setError(text);
            case Reply.Int(long value) -> message.setInteger(value);
            case Reply.Real(double value) -> message.setReal(value);
            case Reply.Bulk(Bytes bytes) -> message.setBulk(AlgebraCodec.encode(bytes));
            case Reply.Nil(boolean isArray) -> message.setNilArray(isArray);
            case Reply.Items(Reply.Shape shape, List<Reply> items) -> {
                message.setShape(shape.name());
                items.forEach(item -> message.addItems(encode(item)));
            }
        }
        return message.build();
    }

    public static Reply decode(CommandReply reply) throws MalformedException {
        return switch (reply.getValueCase()) {
            case STATUS -> new Reply.Status(reply.getStatus());
            case ERROR -> Reply.Failed.decode(reply.getError());
            case INTEGER -> new Reply.Int(reply.getInteger());
            case REAL -> new Reply.Real(reply.getReal());
            case BULK -> new Reply.Bulk(AlgebraCodec.decode(reply.getBulk()));
            case NIL_ARRAY -> new Reply.Nil(reply.getNilArray());
            case SHAPE ->
                new Reply.Items(
                        Enums.getIfPresent(Reply.Shape.class, reply.getShape()).or(Reply.Shape.ARRAY),
                        AlgebraCodec.decodeAll(reply.getItemsList(), ReplyCodec::decode));
            case VALUE_NOT_SET -> throw new MalformedException("a reply without a value");
        };
    }
}
