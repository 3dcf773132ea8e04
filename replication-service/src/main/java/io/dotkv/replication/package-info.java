/**
 * The replication layer. It coordinates reads and writes of the whole cluster, and makes replicas converge.
 *
 * <p>Other modules use these types only, in the order in which a request meets them:
 *
 * <ol>
 * <li>{@link io.dotkv.replication.Replication}: the layer <li>{@link io.dotkv.replication.Operation}: the request, at a
 * {@link io.dotkv.replication.Consistency} level, with the {@link io.dotkv.replication.ContextToken} or
 * {@link io.dotkv.replication.PageToken} of an earlier answer <li>{@link io.dotkv.replication.local.LocalReplication}:
 * the local form, with {@link io.dotkv.replication.ports.ReplicationPorts},
 * {@link io.dotkv.replication.ports.ReplicationSettings}, a {@link io.dotkv.replication.ports.StorageDirectory} and a
 * {@link io.dotkv.replication.ports.PullPrompt} <li>{@link io.dotkv.replication.WriteResult},
 * {@link io.dotkv.replication.ReadResult}, {@link io.dotkv.replication.ContentResult} and
 * {@link io.dotkv.replication.ScanResult}: the answer, with a {@link io.dotkv.replication.Failure} if there is one.
 * {@link io.dotkv.replication.route.KeyText} shows keys in it <li>{@link io.dotkv.replication.ReplicationAdmin}: the
 * layer for operators, with a {@link io.dotkv.replication.ConvergenceGoal},
 * {@link io.dotkv.replication.ConvergenceResult}, {@link io.dotkv.replication.ExplainResult} and
 * {@link io.dotkv.replication.ReplicationStatus} <li>{@link io.dotkv.replication.ScrubJob},
 * {@link io.dotkv.replication.ScrubListener}, {@link io.dotkv.replication.ScrubResult} and
 * {@link io.dotkv.replication.ScrubReport}: a scrub on demand. {@link io.dotkv.replication.ports.ScrubSettings} are for
 * the one in the background <li>gRPC: {@link io.dotkv.replication.grpc.ReplicationGrpcService} with
 * {@link io.dotkv.replication.grpc.ReplicationGrpcSettings}, {@link io.dotkv.replication.grpc.GrpcPullPrompt}, and what
 * clients need to read answers: {@link io.dotkv.replication.grpc.CoordinatorHeader},
 * {@link io.dotkv.replication.grpc.LayoutHeader}, {@link io.dotkv.replication.grpc.PossibleAge},
 * {@link io.dotkv.replication.grpc.PipelineCheck}, {@link io.dotkv.replication.grpc.codec.ContentCodec} and
 * {@link io.dotkv.replication.grpc.codec.RequestIds}
 * <li><b>Strict keys.</b> {@link io.dotkv.replication.strict.StrictKeys}, {@link io.dotkv.replication.paxos.Result},
 *   {@link io.dotkv.replication.paxos.Chosen}, served by {@link io.dotkv.replication.grpc.strict.StrictGrpcService},
 *   {@link io.dotkv.replication.grpc.strict.LockGrpcService}.
 * <li><b>Feeds.</b> {@link io.dotkv.replication.feed.Feeds}, {@link io.dotkv.replication.feed.Watch},
 *   {@link io.dotkv.replication.feed.ConsumerGroup},
 *   {@link io.dotkv.replication.feed.GroupUser}, {@link io.dotkv.replication.feed.Feed},
 *   {@link io.dotkv.replication.feed.FeedBatch}, served within a
 *   {@link io.dotkv.replication.grpc.stream.StreamBudget} by
 *   {@link io.dotkv.replication.grpc.feed.FeedGrpcService}.
 * <li><b>Backups.</b> {@link io.dotkv.replication.backup.Backups}, served by
 *   {@link io.dotkv.replication.grpc.backup.BackupGrpcService}.
 *   {@link io.dotkv.replication.grpc.backup.RestorableRows} checks rows without a cluster.
 * </ol>
 */
@NullMarked
package io.dotkv.replication;

import org.jspecify.annotations.NullMarked;
