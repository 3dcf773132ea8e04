package io.dotkv.simulation;

import io.dotkv.engine.journal.disk.Disk;
import io.dotkv.engine.journal.wal.FileJournal;
import io.dotkv.engine.journal.wal.Journal;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.NodeId;
import io.dotkv.kernel.ports.SeededRandom;
import io.dotkv.simulation.machine.FaultHooks;
import io.dotkv.storage.api.engine.Engine;
import io.dotkv.storage.api.engine.ForwardingEngine;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** What can be planted in an engine. */
final class EngineFaults {
    private static final byte KIND_OF_NAMES = 10;

    private EngineFaults() {}

    private static FaultHooks ofEngine(UnaryOperator<Engine> fault) {
        return new FaultHooks() {
            @Override
            public Engine engine(NodeId node, Engine engine) {
                return fault.apply(engine);
            }
        };
    }

    /** Every tenth batch is reported as written and synced, and is not there. */
    static FaultHooks engineLosesBatches() {
        return ofEngine(real -> new ForwardingEngine(real) {
            private int count;

            @Override
            public void write(Batch batch, boolean sync) {
                count++;
                if (count % 10 != 0) {
                    super.write(batch, sync);
                }
            }
        });
    }

    /** The fiftieth batch meets a defect. */
    static FaultHooks engineHasADefect() {
        return ofEngine(real -> new ForwardingEngine(real) {
            private int count;

            @Override
            public void write(Batch batch, boolean sync) {
                count++;
                if (count == 50) {
                    throw new IllegalStateException("an array of the wrong length");
                }
                super.write(batch, sync);
            }
        });
    }

    /**
     * The engine behind the journal says that a checkpoint is durable, so that its segments are freed, and it is not.
     */
    static FaultHooks freesSegmentsBeforeTheCheckpointIsDurable() {
        return new FaultHooks() {
            @Override
            public Engine behindJournal(NodeId node, Engine engine) {
                return new ForwardingEngine(engine) {
                    private int count;

                    @Override
                    public void write(Batch batch, boolean sync) {
                        // The first batches of a node begin its journal.
                        super.write(batch, count++ < 3);
                    }
                };
            }
        };
    }

    /** The filter of names starts empty: a lookup finds only the request ids that this process has written. */
    static FaultHooks doesNotRestoreTheFilter() {
        return ofEngine(real -> new ForwardingEngine(real) {
            private final Set<Bytes> filter = new HashSet<>();

            @Override
            public void write(Batch batch, boolean sync) {
                batch.applyTo(new Changes() {
                    @Override
                    public void put(byte[] key, byte[] value) {
                        filter.add(Bytes.wrap(key));
                    }

                    @Override
                    public void delete(byte[] key) {}

                    @Override
                    public void deleteRange(byte[] from, byte[] to) {}
                });
                super.write(batch, sync);
            }

            @Override
            public byte @Nullable [] get(byte[] key) {
                return passes(key) ? super.get(key) : null;
            }

            @Override
            public byte @Nullable [] getCached(byte[] key) {
                return passes(key) ? super.getCached(key) : null;
            }

            private boolean passes(byte[] key) {
                return key[2] != KIND_OF_NAMES || filter.contains(Bytes.wrap(key));
            }
        });
    }

    /** Nothing but its segments says how far a journal was synced. */
    static FaultHooks forgetsHowLongItsJournalWas() {
        return new FaultHooks() {
            @Override
            public void beforeStart(NodeId node, Disk files) {
                try {
                    Disk journal = files.folder("journal").folder("0");
                    for (String name : journal.list()) {
                        if (!name.endsWith(".journal")) {
                            journal.delete(name);
                        }
                    }
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            }
        };
    }

    /** A frame with this text that one start has replayed passes for the newest at the next. */
    static FaultHooks acceptsAnOldFrame(String text) {
        Map<NodeId, String> oldFrames = new HashMap<>();
        return new FaultHooks() {
            @Override
            public void beforeStart(NodeId node, Disk files) {
                String old = oldFrames.get(node);
                try (Journal journal = replayNewestSegment(files, frame -> {
                    if (frame.contains(text)) {
                        oldFrames.put(node, frame);
                    }
                })) {
                    if (old != null) {
                        journal.append(MemorySegment.ofArray(old.getBytes(StandardCharsets.ISO_8859_1)), true);
                    }
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            }
        };
    }

    private static Journal replayNewestSegment(Disk files, Consumer<String> frames) throws IOException {
        Disk folder = files.folder("journal").folder("0");
        long base = folder.list().stream()
                .filter(name -> name.endsWith(".journal"))
                .mapToLong(name -> HexFormat.fromHexDigitsToLong(name, 0, 16))
                .max()
                .orElse(0);
        return FileJournal.open(
                folder,
                Disk.BLOCK_BYTES,
                new SeededRandom(base),
                base,
                (frame, _) ->
                        frames.accept(new String(frame.toArray(ValueLayout.JAVA_BYTE), StandardCharsets.ISO_8859_1)));
    }
}
