package io.dotkv.replication.paxos;

import io.dotkv.storage.strict.Group;
import io.dotkv.storage.strict.PartitionBallot;
import io.dotkv.storage.strict.Receipt;
import java.util.Optional;

/**
 * A state of a group that a majority has accepted. It was the present state at an instant during the call.
 *
 * @param receipt of the transaction; empty for a read
 */
public record Chosen(PartitionBallot ballot, Group group, Optional<Receipt> receipt) {}
