package io.dotkv.redis.database;

/** A program with the keys that it names. */
public record ScopedProgram(Scope scope, KeyProgram program) {}
