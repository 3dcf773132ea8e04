/**
 * The surface of the cluster layer. {@link Cluster} is its interface, and gives a {@link ClusterView}: each {@link
 * Member} with its {@link Health}, and the {@link Agreement} with the layout. A change that failed is a {@link
 * NotAgreedException}. Nodes call each other through {@link ClusterPeer}. The layer is made with {@link
 * ClusterSettings} and {@link ClusterPorts}.
 */
@NullMarked
package io.dotkv.cluster.api;

import org.jspecify.annotations.NullMarked;
