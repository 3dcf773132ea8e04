package io.dotkv.transfer.redis;

import java.util.function.Consumer;

/**
 * Which keys of a source an import takes.
 *
 * @param pattern as that of {@code SCAN}
 * @param allDatabases whether it takes each database, or only the one that the source names
 * @param inFlight how many keys are copied at once
 * @param say tells the person what the import leaves out
 */
record ImportScope(String pattern, boolean allDatabases, int inFlight, Consumer<String> say) {}
