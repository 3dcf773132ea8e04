/**
 * The replication layer over gRPC: {@link io.dotkv.replication.grpc.ReplicationGrpcService} offers it.
 * {@code ReplicationRequestCodec} reads requests and checks every field, {@code ReplicationAnswerCodec} writes answers,
 * and {@code StatusTable} alone maps failures to statuses.
 */
@NullMarked
package io.dotkv.replication.grpc;

import org.jspecify.annotations.NullMarked;
