package io.dotkv.simulation.queue;

import java.util.List;

/**
 * The keys of one queue. A job goes from the list {@code waiting} to the list {@code active}, and then to the sorted
 * set {@code done}. Each job also has a hash, and can have a lock.
 *
 * @param prefix of all keys. With a {@code {tag}} they are one group
 */
record JobQueue(String prefix) {

    /** The field of a job's hash that its producer writes. */
    static final String DATA = "data";
    /** The field that a worker writes when it finishes the job. */
    static final String RESULT = "result";
    /** The field that counts how often a reaper has put the job back. */
    static final String STALLS = "stalls";

    String waiting() {
        return prefix + "waiting";
    }

    String active() {
        return prefix + "active";
    }

    String done() {
        return prefix + "done";
    }

    String lastId() {
        return prefix + "id";
    }

    List<String> sharedKeys() {
        return List.of(waiting(), active(), done());
    }

    String hashOf(String job) {
        return prefix + "job:" + job;
    }

    String lockOf(String job) {
        return prefix + "lock:" + job;
    }

    /** The commands that finish a job which has been removed from the list of active jobs. */
    List<String> finishing(String job) {
        return List.of(
                "ZADD " + done() + " 1 " + job, "HSET " + hashOf(job) + " " + RESULT + " ok", "DEL " + lockOf(job));
    }

    /** The commands that add a member to each shared key, for a prefix whose keys are sets. */
    List<String> marking(String member) {
        return sharedKeys().stream().map(key -> "SADD " + key + " " + member).toList();
    }

    /** The command that removes a job from the list of active jobs. */
    String deactivating(String job) {
        return "LREM " + active() + " 1 " + job;
    }
}
