package io.dotkv.storage.local;

import io.dotkv.storage.api.RowPage;
import io.dotkv.storage.replica.store.DamagedRowException;
import java.util.List;

/** Reads the page of one scan. It is created before the snapshots are taken, and called once. */
interface PageSource {
    RowPage page(List<ShardSnapshot> snapshots) throws DamagedRowException;
}
