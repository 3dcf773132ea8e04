/**
 * Scripts and transactions that run at the home. At the node of the client, {@link io.dotkv.redis.travel.ProgramTravel}
 * decides by the {@link TravelRules} whether a program travels, and sends it as a
 * {@link io.dotkv.redis.travel.TravellingProgram} on a {@link HomeLine}. At the home, the
 * {@link io.dotkv.redis.travel.ProgramHost} runs it in a session of its own, like a program of its own clients. A
 * {@link Visit} sends back the program's messages and its {@link io.dotkv.redis.travel.ProgramOutcome}.
 *
 * <p>{@link io.dotkv.redis.travel.ToHome} and {@link io.dotkv.redis.travel.FromHome} are the messages, and
 * {@link io.dotkv.redis.travel.ProgramLines} carries them: by gRPC, or in the simulator.
 */
@NullMarked
package io.dotkv.redis.travel;

import org.jspecify.annotations.NullMarked;
