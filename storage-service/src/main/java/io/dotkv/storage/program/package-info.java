/**
 * Keeps scripts and transactions whole at the storage that runs them. {@link io.dotkv.storage.program.StagedPrograms}
 * follows each {@link io.dotkv.storage.program.StagedProgram} from its first write until it is undone, or until a
 * second replica has it. {@link io.dotkv.storage.program.ProgramRecords} keeps a committed program across a restart,
 * and {@link io.dotkv.storage.program.ExportCheck} keeps it from pulls and feeds.
 * {@code docs/internals/decisions/0208-a-program-is-one-write.md} has the rules.
 */
@NullMarked
package io.dotkv.storage.program;

import org.jspecify.annotations.NullMarked;
