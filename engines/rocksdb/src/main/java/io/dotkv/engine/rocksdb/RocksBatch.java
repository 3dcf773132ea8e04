package io.dotkv.engine.rocksdb;

import io.dotkv.storage.api.engine.Engine;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/** Collects changes in a batch of RocksDB, off the heap. */
final class RocksBatch implements Engine.Changes, AutoCloseable {
    private final WriteBatch batch = new WriteBatch();

    WriteBatch batch() {
        return batch;
    }

    @Override
    public void put(byte[] key, byte[] value) {
        add(() -> batch.put(key, value));
    }

    @Override
    public void delete(byte[] key) {
        add(() -> batch.delete(key));
    }

    @Override
    public void deleteRange(byte[] from, byte[] to) {
        add(() -> batch.deleteRange(from, to));
    }

    /** Something that RocksDB adds to a batch or a file. */
    interface Addition {
        void run() throws RocksDBException;
    }

    static void add(Addition addition) {
        try {
            addition.run();
        } catch (RocksDBException e) {
            throw RocksFailures.of("cannot write", e);
        }
    }

    @Override
    public void close() {
        batch.close();
    }
}
