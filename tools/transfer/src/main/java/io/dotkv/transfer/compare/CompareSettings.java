package io.dotkv.transfer.compare;

import java.util.Optional;

/**
 * What a comparison looks at, and how.
 *
 * @param only the one pair of databases to compare; without it, each database is compared with that of its number
 * @param pattern as that of {@code SCAN}
 * @param toleranceMillis by how much two expiries may differ
 * @param workers how many batches of keys are compared at once
 */
record CompareSettings(Optional<DatabasePair> only, String pattern, long toleranceMillis, int workers) {}
