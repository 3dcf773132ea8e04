package io.dotkv.fuzz;

import static io.dotkv.fuzz.FuzzSteps.call;
import static io.dotkv.fuzz.FuzzSteps.checksummed;
import static io.dotkv.fuzz.FuzzSteps.kind;
import static io.dotkv.fuzz.FuzzSteps.method;
import static io.dotkv.fuzz.FuzzSteps.rest;
import static io.dotkv.fuzz.FuzzSteps.same;

import io.dotkv.cluster.register.format.RegisterFormat;
import io.dotkv.kernel.Actor;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Dot;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.HybridTime;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.PlainLeaves;
import io.dotkv.kernel.Row;
import io.dotkv.kernel.encoding.ByteReader;
import io.dotkv.kernel.encoding.ByteWriter;
import io.dotkv.kernel.encoding.Encoding;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.kernel.types.Content;
import io.dotkv.kernel.types.PageLeaves;
import io.dotkv.storage.api.feed.HistoryRecord;
import io.dotkv.storage.api.strict.Proposal;
import io.dotkv.wire.ContentCodec;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.List;

/** Targets for the binary formats on disk, of which most are also sent between nodes. */
final class StoredInputs {
    private static final Method HINT = method("storage.hint.HintFormat", "decode");
    private static final Method IDENTITY = method("storage.identity.Identity", "decode");
    private static final Method WRITE = method("storage.replica.retry.WriteRecord", "decode");
    private static final Method MEMBERS = method("cluster.local.DurableState", "decode");

    private StoredInputs() {}

    static void row(byte[] input) throws MalformedException {
        Row row = Encoding.decodeRow(checksummed(input));
        same(row, () -> Encoding.decodeRow(Encoding.encodeRow(row)));
        var _ = ContentCodec.encode(Content.of(row.leaves()));
    }

    /** The same bytes as the header of a string, and as its first page. */
    static void pagedString(byte[] input) throws MalformedException {
        Leaf header =
                new Leaf(new Dot(new Actor(1, 1), 1), PlainLeaves.HEADER, HybridTime.ofMillis(1), Bytes.wrap(input));
        Leaf page = new Leaf(header.dot(), Bytes.wrap(new byte[] {21, 2, 0, 0, 2}), header.time(), header.payload());
        if (!PageLeaves.isValidPage(page)) {
            var _ = ContentCodec.encode(Content.of(List.of(header)));
        }
    }

    /** Two contexts. Whatever is accepted obeys the laws of sets. */
    static void contexts(byte[] input) throws MalformedException {
        ByteReader reader = new ByteReader(input);
        DotSet one = Encoding.readDotSet(reader);
        DotSet other = Encoding.readDotSet(reader);
        DotSet union = one.union(other);
        same(union, () -> other.union(one));
        same(true, () -> union.containsAll(one) && one.containsAll(one.intersect(other)));
        for (DotSet set : List.of(one, union, one.intersect(other), one.minus(other))) {
            ByteWriter writer = new ByteWriter(64);
            Encoding.writeDotSet(writer, set);
            same(set, () -> Encoding.readDotSet(new ByteReader(writer.toByteArray())));
        }
    }

    static void strictRow(byte[] input) throws MalformedException {
        var _ = Proposal.dueMillis(Bytes.wrap(input));
        Proposal proposal = Proposal.decode(Bytes.wrap(input));
        same(proposal, () -> Proposal.decode(proposal.encode()));
    }

    static void storageRecord(byte[] input) throws Exception {
        byte[] body = rest(input);
        var _ = switch (kind(input)) {
            case 0 -> call(IDENTITY, null, body);
            case 1 -> call(WRITE, null, body);
            case 2 ->
                HistoryRecord.decode(new Leaf(
                        new Dot(new Actor(1, 1), 1), Bytes.EMPTY, HybridTime.ofMillis(1), Bytes.wrap(withRows(body))));
            default -> call(HINT, null, new byte[15], checksummed(withRows(body)));
        };
    }

    /** Records contain rows. Bytes in square brackets get the length and the checksum of such a row. */
    private static byte[] withRows(byte[] input) {
        ByteWriter writer = new ByteWriter(input.length + 16);
        int start = -1;
        for (int at = 0; at < input.length; at++) {
            if (start < 0 && input[at] == '[') {
                start = at + 1;
            } else if (start < 0) {
                writer.writeByte(input[at]);
            } else if (input[at] == ']') {
                writer.writeBytes(Bytes.wrap(checksummed(Arrays.copyOfRange(input, start, at))));
                start = -1;
            }
        }
        return writer.toByteArray();
    }

    static void register(byte[] input) throws Exception {
        byte[] body = checksummed(rest(input));
        switch (kind(input)) {
            case 0 -> call(MEMBERS, null, Bytes.wrap(rest(input)));
            case 1 -> {
                var record = RegisterFormat.decodeRecord(body);
                same(record, () -> RegisterFormat.decodeRecord(RegisterFormat.encode(record)));
            }
            case 2 -> {
                var accepted = RegisterFormat.decodeAccepted(body);
                same(accepted, () -> RegisterFormat.decodeAccepted(RegisterFormat.encode(accepted)));
            }
            default -> {
                var state = RegisterFormat.decodeState(body);
                same(state, () -> RegisterFormat.decodeState(RegisterFormat.encode(state)));
            }
        }
    }
}
