/**
 * What the members of a cluster do, for a console that polls one node. {@link io.dotkv.telemetry.activity.RequestTally}
 * counts the requests of a process, {@link io.dotkv.telemetry.activity.OwnActivity} adds its storage, and {@link
 * io.dotkv.telemetry.activity.ActivitySurvey} asks all processes and derives lag and progress from their answers.
 * {@link io.dotkv.telemetry.activity.HealthSurvey} asks which replicas vote, for the verdict on the cluster.
 * {@link io.dotkv.telemetry.activity.HomeSurvey} asks which nodes run the commands.
 * {@link io.dotkv.telemetry.activity.DatabaseSurvey} asks how many keys the databases have.
 * {@link io.dotkv.telemetry.activity.SpanTally} counts the programs that span partitions, for the advice to operators.
 */
@NullMarked
package io.dotkv.telemetry.activity;

import org.jspecify.annotations.NullMarked;
