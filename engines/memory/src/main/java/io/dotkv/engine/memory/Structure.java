package io.dotkv.engine.memory;

/** The parts of a map, which its readers and its writer share. */
final class Structure {
    final Pages pages = new Pages();
    final Epochs epochs = new Epochs();
    final Slabs slabs = new Slabs(pages);
    final Records records = new Records(pages, slabs);
    final Versions versions = new Versions(pages, records, new UndoLog(pages, epochs));
    final OrderedIndex order = new OrderedIndex(pages, slabs, epochs, id -> records.key(versions.last(id)));
    final HashIndex index;

    Structure(long hashSeed) {
        index = new HashIndex(pages, epochs, versions, records, hashSeed);
    }
}
