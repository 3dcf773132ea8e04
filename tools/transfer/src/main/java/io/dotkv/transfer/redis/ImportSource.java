package io.dotkv.transfer.redis;

import com.google.common.collect.SetMultimap;
import io.dotkv.client.data.Bytes;

/** Where the keys of an import come from. One thread. */
interface ImportSource extends AutoCloseable {

    /**
     * Finds out what the source is, before anything is written.
     *
     * @return how many keys will come; 0 if that is not known
     * @throws SourceException if the source cannot be imported
     */
    long survey() throws InterruptedException;

    /**
     * For each database, calls {@link Importer#select} and then {@link Importer#begin} with each key. It returns early
     * when the import has stopped.
     *
     * @throws SourceException if the source cannot be read any more
     */
    void read(Importer importer) throws InterruptedException;

    /** As {@link #read}, but only for these keys, by the numbers of their databases at the source. */
    void readAgain(SetMultimap<Integer, Bytes> keys, Importer importer) throws InterruptedException;

    /** Called when no key is in flight any more. */
    @Override
    void close();
}
