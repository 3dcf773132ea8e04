package io.dotkv.transfer.redis;

import java.util.function.Consumer;

/**
 * Which keys of a source an import takes.
 *
 * @param pattern as that of {@code SCAN}
 * @param allDatabases whether it takes each database, or only the one that the source names
 * @param withFunctions whether it takes the libraries of functions, which belong to no database
 * @param inFlight how many keys are copied at once
 * @param say tells the person what the import leaves out
 */
record ImportScope(String pattern, boolean allDatabases, boolean withFunctions, int inFlight, Consumer<String> say) {

    static final String WITHOUT_FUNCTIONS = "the source has functions, which only an import of all keys takes.";
}
