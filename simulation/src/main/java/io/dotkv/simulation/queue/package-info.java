/**
 * Job queues, used as BullMQ, RQ and Sidekiq use them. {@link io.dotkv.simulation.queue.JobHistory} draws the requests
 * of producers, workers and reapers, and judges what they have seen. {@link io.dotkv.simulation.queue.JobScripts} has
 * their scripts.
 */
@NullMarked
package io.dotkv.simulation.queue;

import org.jspecify.annotations.NullMarked;
