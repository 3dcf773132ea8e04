package io.dotkv.simulation;

import io.dotkv.kernel.NodeId;
import io.dotkv.replication.api.AppliedWrite;
import io.dotkv.replication.api.Consistency;
import io.dotkv.replication.api.KeyContent;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.PlainValues;
import io.dotkv.replication.api.Replication;
import io.dotkv.replication.api.Result;
import io.dotkv.replication.api.ScanPage;
import io.dotkv.replication.api.ScrubJob;
import io.dotkv.replication.api.ScrubListener;
import io.dotkv.replication.api.ScrubReport;
import io.dotkv.simulation.machine.FaultHooks;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;

/** What can be planted in the coordination of requests. */
final class CoordinationFaults {
    private CoordinationFaults() {}

    private static FaultHooks ofReplication(UnaryOperator<Replication> fault) {
        return new FaultHooks() {
            @Override
            public Replication replication(NodeId node, Replication replication) {
                return fault.apply(replication);
            }
        };
    }

    private record TamperedReplication(Replication real, Tampering tampering) implements Replication {
        @Override
        public CompletionStage<Result<AppliedWrite>> write(Operation.Write write) {
            return tampering.write(real, write);
        }

        @Override
        public CompletionStage<Result<PlainValues>> read(Operation.Read read) {
            return tampering.read(real, read);
        }

        @Override
        public CompletionStage<Result<KeyContent>> content(Operation.Read read) {
            return real.content(read);
        }

        @Override
        public CompletionStage<Result<ScanPage>> scan(Operation.Scan scan) {
            return real.scan(scan);
        }

        @Override
        public CompletionStage<Result<ScrubReport>> scrub(ScrubJob order, ScrubListener watcher) {
            return real.scrub(order, watcher);
        }
    }

    private interface Tampering {
        default CompletionStage<Result<AppliedWrite>> write(Replication real, Operation.Write write) {
            return real.write(write);
        }

        default CompletionStage<Result<PlainValues>> read(Replication real, Operation.Read read) {
            return real.read(read);
        }
    }

    /** A write at QUORUM is acknowledged when one replica has it. */
    static FaultHooks coordinatorCountsWrong() {
        return ofReplication(replication -> new TamperedReplication(replication, new Tampering() {
            @Override
            public CompletionStage<Result<AppliedWrite>> write(Replication real, Operation.Write write) {
                return real.write(
                        write.level() != Consistency.QUORUM
                                ? write
                                : new Operation.Write(
                                        write.key(),
                                        write.mutation().payload(),
                                        write.mutation().context(),
                                        Consistency.ONE,
                                        write.requestId(),
                                        write.deadlineNanos()));
            }
        }));
    }

    /** Each write waits for a majority of all replicas, also a local one. */
    static FaultHooks coordinatorWaitsForAll() {
        return ofReplication(replication -> new TamperedReplication(replication, new Tampering() {
            @Override
            public CompletionStage<Result<AppliedWrite>> write(Replication real, Operation.Write write) {
                return real.write(new Operation.Write(
                        write.key(), write.mutation(), Consistency.QUORUM, write.requestId(), write.deadlineNanos()));
            }
        }));
    }

    /** What is unknown is reported as not applied. */
    static FaultHooks coordinatorIsTooSure() {
        return ofReplication(replication -> new TamperedReplication(replication, new Tampering() {
            @Override
            public CompletionStage<Result<AppliedWrite>> write(Replication real, Operation.Write write) {
                return real.write(write)
                        .thenApply(result -> result instanceof Result.Unknown<AppliedWrite> unknown
                                ? new Result.NotApplied<>(unknown.failure())
                                : result);
            }
        }));
    }

    /** Reads are done as if no context had been passed. */
    static FaultHooks coordinatorIgnoresSessions() {
        return ofReplication(replication -> new TamperedReplication(replication, new Tampering() {
            @Override
            public CompletionStage<Result<PlainValues>> read(Replication real, Operation.Read read) {
                return real.read(new Operation.Read(
                        read.key(), read.level(), Optional.empty(), read.monotonic(), read.deadlineNanos()));
            }
        }));
    }

    /** Monotonic reads are done like others. */
    static FaultHooks coordinatorAnswersBeforeTheRepair() {
        return ofReplication(replication -> new TamperedReplication(replication, new Tampering() {
            @Override
            public CompletionStage<Result<PlainValues>> read(Replication real, Operation.Read read) {
                return real.read(
                        new Operation.Read(read.key(), read.level(), read.session(), false, read.deadlineNanos()));
            }
        }));
    }

    /** Every tenth read is forgotten. */
    static FaultHooks coordinatorForgetsReads() {
        return ofReplication(replication -> new TamperedReplication(replication, new Tampering() {
            private int count;

            @Override
            public CompletionStage<Result<PlainValues>> read(Replication real, Operation.Read read) {
                count++;
                return count % 10 == 0 ? new CompletableFuture<>() : real.read(read);
            }
        }));
    }
}
