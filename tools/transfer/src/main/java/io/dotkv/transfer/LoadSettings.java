package io.dotkv.transfer;

import io.dotkv.client.call.Consistency;
import java.time.Duration;
import java.util.Optional;

/**
 * The settings of a load.
 *
 * @param fromLine the first line to load, from 1; those before it are passed over
 * @param dryRun whether lines are only read and checked, and nothing is sent
 * @param isStrict whether entries become strict keys
 * @param database of all entries; empty for the one that each names
 * @param consistency how many replicas must have stored each entry
 * @param inFlight how many entries wait for an answer at once; each is held in memory
 * @param patience for how long one operation is tried again before its entry counts as failed
 */
public record LoadSettings(
        long fromLine,
        boolean dryRun,
        boolean isStrict,
        Optional<Integer> database,
        Consistency consistency,
        int inFlight,
        Duration patience) {}
