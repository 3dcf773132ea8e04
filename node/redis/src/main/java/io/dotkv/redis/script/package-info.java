/**
 * Lua scripts. {@link ScriptCommands} finds a {@link LuaScript} in the request or in the {@link ScriptCache}, and gives
 * it to {@link Interpreters}. There {@link ScriptSteps} takes a {@link Sandbox}, a state of LuaJIT, from the
 * {@link SandboxPool} or makes one, and resumes it until it has a result. A {@link ScriptRun} runs these steps on the
 * threads of scripts. A script that calls a command yields, and holds no thread until the reply is there. After the
 * run, the {@link LuaHeap} of the sandbox is restored from a snapshot.
 *
 * <p>{@link FunctionCommands} finds the library of a function in the {@link FunctionStore}. Scripts and functions then
 * take the same path, which begins at the {@link ScriptRunner}.
 *
 * <p>The allocator and the hook of a state end it when its {@link ScriptBudget} is exceeded. What a script sees is
 * built by {@code sandbox.lua}, among the resources of this package.
 *
 * <p>An error of Lua unwinds the native stack, which must never cross a frame of Java. So Lua calls no Java code but
 * the allocator and the hook, which always return, and Java calls only functions of Lua that raise no error.
 */
@NullMarked
package io.dotkv.redis.script;

import org.jspecify.annotations.NullMarked;
