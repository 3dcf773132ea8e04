/**
 * What a node does as a pod of a StatefulSet, in the place of an operator: see decision 0097.
 *
 * <p>Before the node starts, {@link io.dotkv.kubernetes.PodStart} clears the {@code PodVolume} of a departed
 * member, waits until the pod is wanted, and finds its zone. While the node runs,
 * {@link io.dotkv.kubernetes.PodSupervisor} reads the {@code Scale} of the {@code StatefulSet} through the
 * {@code KubernetesApi}, and carries out what {@code PodRules} and {@code PodReadiness} decide. These two are pure.
 */
@NullMarked
package io.dotkv.kubernetes;

import org.jspecify.annotations.NullMarked;
