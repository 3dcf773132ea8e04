package io.dotkv.redis.blocking;

import io.dotkv.commands.Command;
import io.dotkv.commands.Verb;
import io.dotkv.commands.verbs.Verbs;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.DatabaseKeys;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.encoding.ByteReader;
import io.dotkv.kernel.encoding.ByteWriter;
import io.dotkv.kernel.encoding.MalformedException;
import java.util.ArrayList;
import java.util.List;

/**
 * The commands that undo a pop, stored as the value of an internal row.
 *
 * <pre>
 * record    the database, 1 if it is the strict one, and the commands up to the end
 * command   the index of its verb among lpush, rpush and zadd, the key, the number of arguments, the arguments
 * </pre>
 */
record PopRecord(int database, boolean isStrict, List<Command> undo) {
    private static final List<Verb> VERBS = List.of(Verbs.LPUSH, Verbs.RPUSH, Verbs.ZADD);

    Bytes encode() {
        ByteWriter out = new ByteWriter(256);
        out.writeByte(database);
        out.writeByte(isStrict ? 1 : 0);
        for (Command command : undo) {
            out.writeByte(VERBS.indexOf(command.verb()));
            out.writeBytes(command.key().bytes());
            out.writeVarint(command.arguments().size());
            command.arguments().forEach(out::writeBytes);
        }
        return Bytes.wrap(out.toByteArray());
    }

    static PopRecord decode(Bytes value) throws MalformedException {
        ByteReader in = new ByteReader(value.array());
        int database = in.readByte();
        boolean isStrict = in.readByte() == 1;
        List<Command> undo = new ArrayList<>();
        do {
            int verb = in.readByte();
            Bytes key = in.readBytes();
            if (database >= DatabaseKeys.COUNT
                    || verb >= VERBS.size()
                    || key.isEmpty()
                    || key.length() > Key.MAX_BYTES) {
                throw new MalformedException("the record of a pop has an unknown database, verb or key");
            }
            List<Bytes> arguments = new ArrayList<>();
            for (int left = in.readSize(in.remaining()); left > 0; left--) {
                arguments.add(in.readBytes());
            }
            undo.add(new Command(VERBS.get(verb), new Key(key), arguments));
        } while (in.remaining() > 0);
        return new PopRecord(database, isStrict, undo);
    }
}
