package io.dotkv.redis.database;

import io.dotkv.bus.Topic;
import io.dotkv.commands.Reply;
import io.dotkv.commands.ReplyFormat;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.encoding.ByteReader;
import io.dotkv.kernel.encoding.ByteWriter;
import io.dotkv.kernel.encoding.Encoding;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.storage.api.CallReceipt;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What the receipt of a forwarded program tells the node of its client.
 *
 * <pre>
 * varint replies, each as in ReceiptReplies; varint partitions, each varint number, dot set;
 * varint scripts, each bytes; until the end, messages: byte 1 for a shard channel, bytes name, bytes payload
 * </pre>
 *
 * @param replies that of the program, or those of the first scripts of a pipeline
 * @param writes as in a {@link Footprint}
 * @param compiled the SHA-1 of each text of {@code EVAL} that has compiled
 * @param messages the first that the program has published
 */
public record ProgramReceipt(
        List<Reply> replies, SortedMap<PartitionId, DotSet> writes, List<String> compiled, List<Message> messages) {

    /** A message of {@code PUBLISH} or {@code SPUBLISH}. */
    public record Message(Topic topic, Bytes payload) {

        private static final int FRAME_BYTES = 16;

        int sizeBytes() {
            return FRAME_BYTES + topic.name().length() + payload.length();
        }
    }

    /** Leaves out the messages for which a receipt has no room. */
    Bytes encode() {
        ByteWriter writer = new ByteWriter(64);
        writer.writeVarint(replies.size());
        replies.forEach(reply -> ReplyFormat.write(writer, reply));
        writer.writeVarint(writes.size());
        writes.forEach((partition, events) -> {
            writer.writeVarint(partition.number());
            Encoding.writeDotSet(writer, events);
        });
        writer.writeVarint(compiled.size());
        compiled.forEach(sha -> writer.writeBytes(Bytes.utf8(sha)));
        int bytes = messages.isEmpty() ? 0 : writer.toByteArray().length;
        for (Message message : messages) {
            bytes += message.sizeBytes();
            if (bytes > CallReceipt.MAX_REPLY_BYTES) {
                break;
            }
            writer.writeByte(message.topic.isShardChannel() ? 1 : 0);
            writer.writeBytes(message.topic.name());
            writer.writeBytes(message.payload);
        }
        return Bytes.wrap(writer.toByteArray());
    }

    public static ProgramReceipt decode(Bytes encoded) throws MalformedException {
        ByteReader reader = new ByteReader(encoded.array());
        ProgramReceipt read =
                new ProgramReceipt(new ArrayList<>(), new TreeMap<>(), new ArrayList<>(), new ArrayList<>());
        for (int left = reader.readSize(Database.MAX_SCRIPTS); left > 0; left--) {
            read.replies.add(ReplyFormat.read(reader));
        }
        for (int left = reader.readSize(reader.remaining()); left > 0; left--) {
            read.writes.put(new PartitionId(reader.readSize(Integer.MAX_VALUE)), Encoding.readDotSet(reader));
        }
        for (int left = reader.readSize(reader.remaining()); left > 0; left--) {
            read.compiled.add(new String(reader.readBytes().array(), StandardCharsets.UTF_8));
        }
        while (reader.remaining() > 0) {
            boolean isSharded = reader.readSize(1) == 1;
            read.messages.add(new Message(Topic.channel(isSharded, reader.readBytes()), reader.readBytes()));
        }
        return read;
    }
}
