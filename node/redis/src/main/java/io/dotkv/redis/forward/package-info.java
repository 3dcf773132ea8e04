/**
 * Scripts and transactions that run at the home. At the node of the client,
 * {@link io.dotkv.redis.forward.ProgramForwarder} decides by the {@link ForwardingRules} whether a program is
 * forwarded, and sends it as a {@link io.dotkv.redis.forward.ForwardedProgram} on a {@link HomeStream}. At the home,
 * the {@link io.dotkv.redis.forward.ProgramHost} runs it in a session of its own, like a program of the home's own
 * clients. A {@link HostedProgram} sends back what the program publishes for subscribers, and its
 * {@link io.dotkv.redis.forward.ProgramOutcome}. If that is lost, a {@link ReceiptOutcome} replaces it.
 *
 * <p>{@link io.dotkv.redis.forward.ToHome} and {@link io.dotkv.redis.forward.FromHome} are the messages between the two
 * nodes, and {@link io.dotkv.redis.forward.ProgramStreams} carries them: by gRPC, or in the simulator.
 */
@NullMarked
package io.dotkv.redis.forward;

import org.jspecify.annotations.NullMarked;
