package io.dotkv.redis.tracking;

import io.dotkv.bus.Bus;
import io.dotkv.bus.Topic;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.encoding.ByteReader;
import io.dotkv.kernel.encoding.ByteWriter;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.storage.api.RowListener;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/** Publishes the keys that change in this node's storage, while a client of any node tracks keys. Any thread. */
public record Invalidations(Bus bus) implements RowListener {

    private static final int MESSAGE_BYTES = 64 << 10;

    @Override
    public boolean isListening() {
        return bus.isWanted(Topic.INVALIDATIONS);
    }

    @Override
    public void changed(List<Notice> notices) {
        for (Iterator<Notice> rest = notices.iterator(); rest.hasNext(); ) {
            ByteWriter out = new ByteWriter(128);
            for (long bytes = 0; rest.hasNext() && bytes < MESSAGE_BYTES; ) {
                Notice notice = rest.next();
                out.writeBytes(notice.key());
                out.writeByte(notice.isStrict() ? 1 : 0);
                out.writeVarint(notice.writes().size());
                notice.writes().forEach(out::writeLong);
                bytes += notice.sizeBytes();
            }
            bus.stream(Topic.INVALIDATIONS, Bytes.wrap(out.toByteArray()));
        }
    }

    /** Tells all clients to drop all their copies. */
    public void everything() {
        changed(List.of(Notice.ANY_KEY));
    }

    /** Empty if the message stands for a gap, or cannot be read. */
    static List<Notice> decode(Bytes message) {
        List<Notice> notices = new ArrayList<>();
        ByteReader in = new ByteReader(message.array());
        try {
            while (in.remaining() > 0) {
                Bytes key = in.readBytes();
                boolean isStrict = in.readByte() == 1;
                List<Long> writes = new ArrayList<>();
                for (int left = in.readSize(Notice.MAX_WRITES); left > 0; left--) {
                    writes.add(in.readLong());
                }
                notices.add(new Notice(key, isStrict, writes));
            }
            return notices;
        } catch (MalformedException e) {
            return List.of();
        }
    }
}
