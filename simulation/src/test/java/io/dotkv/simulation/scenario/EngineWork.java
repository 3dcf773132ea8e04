package io.dotkv.simulation.scenario;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.NodeId;
import io.dotkv.simulation.machine.FaultHooks;
import io.dotkv.storage.api.engine.Cursor;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.ForwardingEngine;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Counts what the engines of a simulated cluster do. */
final class EngineWork implements FaultHooks {

    long steps;
    long gets;
    long scans;
    long writtenBytes;
    long gottenBytes;
    long largestBatchBytes;

    /** How many deleted keys the cursors have passed, as those of an engine do until a compaction. */
    long passed;

    /** Is told the key of each get. */
    Consumer<byte[]> onGet = _ -> {};

    @Override
    public Engine engine(NodeId node, Engine simulated) {
        return new CountingEngine(simulated);
    }

    private final class CountingEngine extends ForwardingEngine {

        private final TreeSet<Bytes> deleted = new TreeSet<>();

        CountingEngine(Engine engine) {
            super(engine);
        }

        @Override
        public byte @Nullable [] get(byte[] key) {
            gets++;
            onGet.accept(key);
            return counted(super.get(key));
        }

        @Override
        public byte @Nullable [] getCached(byte[] key) {
            return counted(super.getCached(key));
        }

        private byte @Nullable [] counted(byte @Nullable [] value) {
            gottenBytes += value == null ? 0 : value.length;
            return value;
        }

        @Override
        public void write(Batch batch, boolean sync) {
            largestBatchBytes = Math.max(largestBatchBytes, batch.sizeBytes());
            writtenBytes += batch.sizeBytes();
            batch.applyTo(new Changes() {
                @Override
                public void put(byte[] key, byte[] value) {
                    deleted.remove(Bytes.wrap(key));
                }

                @Override
                public void delete(byte[] key) {
                    deleted.add(Bytes.wrap(key));
                }

                @Override
                public void deleteRange(byte[] from, byte[] to) {}
            });
            super.write(batch, sync);
        }

        @Override
        public Cursor scan(byte[] from, byte[] to) {
            scans++;
            Cursor cursor = super.scan(from, to);
            return new Cursor() {
                private byte[] at = from;
                private long untold;

                private boolean moved(byte[] start, boolean isFound, byte[] end) {
                    at = isFound ? cursor.key() : end;
                    List<Bytes> way =
                            Stream.of(start, at).map(Bytes::wrap).sorted().toList();
                    int more = deleted.subSet(way.getFirst(), way.getLast()).size();
                    passed += more;
                    untold += more;
                    return isFound;
                }

                @Override
                public long passed() {
                    long told = untold;
                    untold = 0;
                    return told;
                }

                @Override
                public boolean next() {
                    steps++;
                    return moved(at, cursor.next(), to);
                }

                @Override
                public boolean seek(byte[] key) {
                    return moved(key, cursor.seek(key), to);
                }

                @Override
                public boolean seekBefore(byte[] key) {
                    return moved(key, cursor.seekBefore(key), from);
                }

                @Override
                public byte[] key() {
                    return cursor.key();
                }

                @Override
                public byte[] value() {
                    return cursor.value();
                }

                @Override
                public void close() {
                    cursor.close();
                }
            };
        }
    }
}
