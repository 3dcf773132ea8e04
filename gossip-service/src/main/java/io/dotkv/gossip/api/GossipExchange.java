package io.dotkv.gossip.api;

import io.dotkv.gossip.api.rumour.Digest;
import io.dotkv.gossip.api.rumour.Rumour;
import io.dotkv.gossip.api.rumour.RumourLimits;
import io.dotkv.gossip.api.rumour.RumourSettings;
import java.util.List;

/**
 * One message between two nodes.
 *
 * @param sender the teller's name
 * @param rumours news
 * @param digest what is to be compared
 */
public record GossipExchange(String sender, List<Rumour> rumours, Digest digest) {
    public GossipExchange {
        RumourLimits.checkName(sender);
        rumours = List.copyOf(rumours);
        RumourLimits.checkCount("rumours", rumours.size(), RumourSettings.MAX_RUMOURS);
    }
}
