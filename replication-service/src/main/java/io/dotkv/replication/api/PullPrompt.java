package io.dotkv.replication.api;

import io.dotkv.cluster.api.Member;

/** A port that prompts the replication layer of another member to pull now. The launcher implements it. */
@FunctionalInterface
public interface PullPrompt {
    /**
     * Sends the prompt, if the member can be reached. Nobody waits for it; it may be lost. Never blocks.
     *
     * @param isFar whether the member is in another region
     */
    void prompt(Member member, boolean isFar);
}
