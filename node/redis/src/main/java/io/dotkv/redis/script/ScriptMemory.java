package io.dotkv.redis.script;

/**
 * What the scripts of a node hold.
 *
 * @param interpreterBytes of the Lua states, whether they run or wait for their next call
 * @param cachedScripts how many scripts {@code EVALSHA} can find, of all users together
 */
public record ScriptMemory(long interpreterBytes, long cachedScripts) {}
