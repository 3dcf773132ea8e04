/**
 * {@code dotkv precheck}: says what a Redis needs of DotKV before a move. It is here because it knows both the tools
 * that read a Redis, and the commands and options of a node. {@code ConfigFiles}, {@code ServerSurvey} and
 * {@code FileSurvey} fill a {@code RedisUsage}. {@code KeyRules}, {@code CommandRules}, {@code NodeAdvice} and
 * {@code CacheAdvice} judge that, and put what they find into {@code Findings}. The {@code PrecheckReport} prints it
 * all.
 */
@NullMarked
package io.dotkv.launcher.precheck;

import org.jspecify.annotations.NullMarked;
