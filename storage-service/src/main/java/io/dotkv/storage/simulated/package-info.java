/**
 * The environment of a storage in a simulation: {@link io.dotkv.storage.simulated.ScheduledWorkers} run its work on
 * virtual time, and a {@link io.dotkv.storage.simulated.CrashingEngine} loses unsynced data in a crash. Engines that
 * differ from another in a few methods extend {@link io.dotkv.storage.api.engine.ForwardingEngine}.
 */
@NullMarked
package io.dotkv.storage.simulated;

import org.jspecify.annotations.NullMarked;
