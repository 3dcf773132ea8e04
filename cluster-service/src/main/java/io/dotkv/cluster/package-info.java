/**
 * The cluster layer: the members with their health, and the layout.
 *
 * <p>Other modules use these types only:
 *
 * <ul>
 *   <li><b>The layer.</b> {@link io.dotkv.cluster.Cluster} with its {@link io.dotkv.cluster.ClusterView}: each
 *       {@link io.dotkv.cluster.Member} with its {@link io.dotkv.cluster.Health} and
 *       {@link io.dotkv.cluster.Addresses}, and the {@link io.dotkv.cluster.Agreement} with its
 *       {@link io.dotkv.cluster.layout.Layout}. A change that failed is a {@link io.dotkv.cluster.NotAgreedException}
 *       with its {@link io.dotkv.cluster.ProposalOutcome}.
 *   <li><b>Between nodes.</b> {@link io.dotkv.cluster.ClusterPeer}, which refuses with a
 *       {@link io.dotkv.cluster.PeerRefusedException}. It carries an
 *       {@link io.dotkv.cluster.register.paxos.AcceptorQuestion}, an
 *       {@link io.dotkv.cluster.register.paxos.AcceptorAnswer} and {@link io.dotkv.cluster.register.paxos.Accepted}
 *       states.
 *   <li><b>The local form.</b> {@link io.dotkv.cluster.local.LocalCluster} with
 *       {@link io.dotkv.cluster.ClusterSettings} and {@link io.dotkv.cluster.ClusterPorts}:
 *       {@link io.dotkv.cluster.ClusterStore}, such as {@link io.dotkv.cluster.system.FileClusterStore},
 *       {@link io.dotkv.cluster.ClusterTransport} and {@link io.dotkv.cluster.MemberFormat}.
 *       {@link io.dotkv.cluster.local.ClusterRecovery} makes a new majority.
 *   <li><b>The agreed state.</b> {@link io.dotkv.cluster.register.state.ClusterState} with its
 *       {@link io.dotkv.cluster.register.state.RegisteredMember}s,
 *       {@link io.dotkv.cluster.register.state.DepartedMember}s, {@link io.dotkv.cluster.layout.NumberedLayout} and
 *       {@link io.dotkv.cluster.register.state.Acceptors}, each an {@link io.dotkv.cluster.register.state.AcceptorId}
 *       that an {@link io.dotkv.cluster.register.state.AcceptorReplacement} can replace. It changes by a
 *       {@link io.dotkv.cluster.register.state.StateChange}, such as an
 *       {@link io.dotkv.cluster.register.state.AccessChange} to another
 *       {@link io.dotkv.cluster.register.state.AccessRecord}, a
 *       {@link io.dotkv.cluster.register.state.RetirementChange} or a
 *       {@link io.dotkv.cluster.register.state.MemberChange}.
 *   <li><b>Moving partitions.</b> The {@link io.dotkv.cluster.layout.Placement} of a partition changes by a
 *       {@link io.dotkv.cluster.register.state.LayoutChange}. A {@link io.dotkv.cluster.register.state.LayoutPlan}
 *       determines the moves from the {@link io.dotkv.cluster.register.state.MemberRole} of each member. Operators
 *       change {@link io.dotkv.cluster.register.state.MoveSettings} through the
 *       {@link io.dotkv.cluster.admin.ClusterAdmin}, and see each {@link io.dotkv.cluster.admin.AwaitedMember}.
 *   <li><b>gRPC.</b> {@link io.dotkv.cluster.grpc.ClusterGrpcService},
 *       {@link io.dotkv.cluster.grpc.GrpcClusterTransport}, {@link io.dotkv.cluster.grpc.ProtoMemberFormat} and
 *       {@link io.dotkv.cluster.grpc.RemoteCluster}.
 *   <li><b>Metrics.</b> {@link io.dotkv.cluster.local.ClusterStatistics}.
 * </ul>
 *
 * <p>Three machines decide: {@link io.dotkv.cluster.membership}, {@link io.dotkv.cluster.bootstrap} and
 * {@link io.dotkv.cluster.register}. {@link io.dotkv.cluster.local} passes events to them and carries out their
 * effects.
 */
@NullMarked
package io.dotkv.cluster;

import org.jspecify.annotations.NullMarked;
