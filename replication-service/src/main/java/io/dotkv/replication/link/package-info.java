/**
 * The links between regions. {@link io.dotkv.replication.link.RegionLinks} puts the parts together, and does nothing
 * while regions are off.
 *
 * <p>A coordinator hands the delta of a write to the {@code FarSender}, which keeps it in the
 * {@code Outbox} of each other region until that region has confirmed it. One replica there, the {@code Relay}, passes
 * the delta on. A delta that is lost on the way is not sent again: pulls bring it.
 *
 * <p>Each outbox knows the age of its oldest unconfirmed write. {@code Heartbeats} carry these ages to all members, and
 * each member's {@code LagTable} joins them to the lag of each pair of regions. After a lost delta or a restart the
 * ages do not tell enough, and a {@code ClockAudit} compares the clocks of the replicas instead.
 */
@NullMarked
package io.dotkv.replication.link;

import org.jspecify.annotations.NullMarked;
