/**
 * The storage layer of one node. It has a replica of each partition that the node holds.
 *
 * <p>Other modules use these types only:
 *
 * <ol>
 * <li><b>The layer.</b> {@link io.dotkv.storage.Storage} is its interface. {@link io.dotkv.storage.Requests} go in, and
 * an {@link io.dotkv.storage.Outcome} comes out: done, refused with a {@link io.dotkv.storage.Refusal}, or unknown.
 * <li><b>Identity.</b> An {@link io.dotkv.storage.assignment.Assignment} names the node and each
 * {@link io.dotkv.storage.assignment.HeldPartition}. The storage answers with an
 * {@link io.dotkv.storage.assignment.AssignmentAck}, which also names each
 * {@link io.dotkv.storage.assignment.ReleasedPartition}. {@link io.dotkv.storage.StorageDescription},
 * {@link io.dotkv.storage.StorageUse} and {@link io.dotkv.storage.PeerLag} show its state, and
 * {@link io.dotkv.storage.Partitioning} cuts the key space. <li><b>Writes.</b> A
 * {@link io.dotkv.storage.MutationListener} receives the {@link io.dotkv.storage.StampedWrite} of a
 * {@link io.dotkv.storage.Mutation}, and then its outcome. <li><b>Reads of many keys.</b> A scan returns a
 * {@link io.dotkv.storage.RowPage} of a {@link io.dotkv.storage.ScanRange}.
 * A pull sends {@link io.dotkv.storage.PartitionClock}s and receives
 * {@link io.dotkv.storage.PullMessage}s. <li><b>Hints.</b> A {@link io.dotkv.storage.HintPage} has writes that are kept
 * for replicas on other nodes. <li><b>Damage.</b> {@link io.dotkv.storage.Digests} compare replicas, and
 * {@link io.dotkv.storage.RowRepair} is the result of replacing a damaged row. <li><b>The local form.</b>
 * {@link io.dotkv.storage.local.LocalStorage} with {@link io.dotkv.storage.local.StorageSettings}, made of
 * {@link io.dotkv.storage.replica.ReplicaSettings}, {@link io.dotkv.storage.replica.KeyLimits} and
 * {@link io.dotkv.storage.shard.ShardSettings}. Its {@link io.dotkv.storage.ports.StoragePorts} contain
 * {@link io.dotkv.storage.ports.Workers}, which are {@link io.dotkv.storage.system.ThreadWorkers} or
 * {@link io.dotkv.storage.simulated.ScheduledWorkers}. <li><b>Files.</b> The {@link io.dotkv.storage.engine.Engine} is
 * a {@link io.dotkv.storage.rocksdb.RocksEngine} with {@link io.dotkv.storage.rocksdb.RocksSettings} or a
 * {@link io.dotkv.storage.engine.MemoryEngine}, and fails with an {@link io.dotkv.storage.engine.EngineException}. The
 * {@link io.dotkv.storage.identity.Identity} of the {@link io.dotkv.storage.identity.Owner} is kept by an
 * {@link io.dotkv.storage.identity.IdentityStore}: {@link io.dotkv.storage.identity.FileIdentityStore} or
 * {@link io.dotkv.storage.identity.MemoryIdentityStore}. <li><b>gRPC.</b>
 * {@link io.dotkv.storage.grpc.StorageGrpcService} serves a storage, and {@link io.dotkv.storage.grpc.RemoteStorage}
 * calls one, with {@link io.dotkv.storage.grpc.exchange.ExchangePorts},
 * {@link io.dotkv.storage.grpc.exchange.ExchangeSettings}, {@link io.dotkv.storage.grpc.exchange.MemoryQuotas} and
 * {@link io.dotkv.storage.grpc.codec.ProcessInfo}. <li><b>Recovery.</b>
 * {@link io.dotkv.storage.replica.store.PartitionStore} reads the clocks of a stopped node from a
 * {@link io.dotkv.storage.engine.View}. <li><b>Simulation.</b> {@link io.dotkv.storage.simulated.CrashingEngine},
 * {@link io.dotkv.storage.engine.ForwardingEngine} and {@link io.dotkv.storage.replica.store.StorageRecord}.
 * <li><b>Strict keys.</b> The calls are {@link io.dotkv.storage.strict.PaxosCall},
 *   {@link io.dotkv.storage.strict.PaxosReply}, {@link io.dotkv.storage.strict.PartitionBallot},
 *   {@link io.dotkv.storage.strict.BallotPromise}. The values are {@link io.dotkv.storage.strict.KeySpace},
 *   {@link io.dotkv.storage.strict.Group}, {@link io.dotkv.storage.strict.Proposal},
 *   {@link io.dotkv.storage.strict.Transaction}, {@link io.dotkv.storage.strict.TransactionId},
 *   {@link io.dotkv.storage.strict.Receipt}, {@link io.dotkv.storage.strict.ReceiptPages},
 *   {@link io.dotkv.storage.strict.ProposalAges}.
 * <li><b>Feeds.</b> {@link io.dotkv.storage.feed.FeedFilter}, {@link io.dotkv.storage.feed.FeedPosition},
 *   {@link io.dotkv.storage.feed.FeedPage}, {@link io.dotkv.storage.feed.KeyChange},
 *   {@link io.dotkv.storage.feed.Retention}.
 * <li><b>Backups.</b> {@link io.dotkv.storage.grpc.codec.AlgebraCodec} encodes their leaves and clocks.
 * <li><b>Metrics.</b> {@link io.dotkv.storage.shard.StorageStatistics},
 *   {@link io.dotkv.storage.rocksdb.RocksStatistics}.
 * </ol>
 *
 * <p>Inside, {@code AssignedReplicas} holds the {@code StorageState}. Writes wait for a shard
 * ({@link io.dotkv.storage.shard}), which runs the protocol of {@link io.dotkv.storage.replica} and writes one batch.
 */
@NullMarked
package io.dotkv.storage;

import org.jspecify.annotations.NullMarked;
