/**
 * The value of the cluster register and what changes it, without how it is agreed on.
 * {@link io.dotkv.cluster.api.state.ClusterState} is made of
 * {@link io.dotkv.cluster.api.state.RegisteredMember}s, {@link io.dotkv.cluster.api.state.DepartedMember}s, a
 * {@link io.dotkv.cluster.api.layout.NumberedLayout} and {@link io.dotkv.cluster.api.state.Acceptors}; a
 * {@link io.dotkv.cluster.api.state.StateChange} maps one state to the next or refuses.
 */
@NullMarked
package io.dotkv.cluster.api.state;

import org.jspecify.annotations.NullMarked;
