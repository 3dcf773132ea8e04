package io.dotkv.kubernetes;

/**
 * The size of a StatefulSet at one moment.
 *
 * @param replicas the number of pods in its specification; 0 while it is being deleted
 * @param wanted the number that a user or an autoscaler has set. It is lower while pods are recalled for a hand-over
 * @param ready the number of pods that are ready
 * @param isUpdating whether a rolling update may be under way
 * @param version what it was read from
 */
record Scale(int replicas, int wanted, int ready, boolean isUpdating, Version version) {
    /**
     * The version of a StatefulSet.
     *
     * @param uid tells it from an earlier one of its name
     * @param generation grows by one with each change of the specification
     * @param resourceVersion changes with each change
     */
    record Version(String uid, long generation, String resourceVersion) {}

    /** Whether the pod is scaled away. A scale of 0 only stops the cluster: nobody is left to take the data. */
    boolean isSurplus(PodName pod) {
        return wanted > 0 && pod.ordinal() >= wanted;
    }
}
