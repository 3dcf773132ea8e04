package io.dotkv.redis.script;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.commands.Reply;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.simulated.SimulatedTime;
import io.dotkv.redis.Request;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The later runs of a script. A reading of the clock takes a microsecond. */
class RestoredSandboxTest {

    private static final String PING = "return redis.call('ping')";

    private final AtomicLong clock = new AtomicLong();
    private final Interpreters interpreters = new Interpreters(ScriptLimits.of(16 << 20), () -> clock.addAndGet(1_000));
    private final Interpreters ofDefaultNode = new Interpreters(ScriptLimits.of(64 << 20), clock::get);
    private final SimulatedTime timer = new SimulatedTime(1);

    private final AtomicLong calls = new AtomicLong();
    private long compiledBefore;
    private CompletableFuture<Boolean> mayReply = CompletableFuture.completedFuture(true);

    private CompletableFuture<Reply> start(String user, String source, String... arguments) {
        calls.set(0);
        compiledBefore = interpreters.compilations();
        Invocation invocation =
                new Invocation(List.of(), Stream.of(arguments).map(Bytes::utf8).toList(), 1, this::reply);
        return interpreters
                .run(user, LuaScript.of(Bytes.utf8(source)), invocation, new SimulatedTime(1))
                .toCompletableFuture()
                .orTimeout(1, TimeUnit.MINUTES);
    }

    private Reply run(String source, String... arguments) {
        return start("ada", source, arguments).join();
    }

    private boolean wasRestored() {
        return interpreters.compilations() == compiledBefore;
    }

    private CompletionStage<Reply> reply(Request call) {
        clock.addAndGet(call.name().equals("slow") ? TimeUnit.SECONDS.toNanos(6) : 0);
        Reply reply = Reply.of(calls.incrementAndGet());
        return mayReply.thenApply(_ -> reply);
    }

    @Test
    void aScriptThatHasRunBeforeIsNotCompiledAgain() {
        String source = "redis.call('a', cjson.encode({1}), cmsgpack.pack(1), ('a'):match('.')) " + PING;
        run(source);

        assertThat(run(source)).isEqualTo(Reply.of(2));
        assertThat(wasRestored()).isTrue();
    }

    @Test
    void runsThatOverlapHaveASandboxEach() {
        String source = "redis.call('ping') return ARGV[1]";
        run(source);
        mayReply = new CompletableFuture<>();
        CompletableFuture<Reply> first = start("ada", source, "first");
        CompletableFuture<Reply> second = start("ada", source, "second");
        clock.addAndGet(TimeUnit.SECONDS.toNanos(1));

        mayReply.complete(true);

        assertThat(first.join()).isEqualTo(Reply.text("first"));
        assertThat(second.join()).isEqualTo(Reply.text("second"));
    }

    @Test
    void anotherUserGetsANewSandbox() {
        run(PING);
        start("bob", PING).join();

        assertThat(wasRestored()).isFalse();
    }

    @Test
    void theSandboxThatWasIdleLongestMakesRoom() {
        run(PING + " -- once");
        run(PING);
        for (int other = 0; other < 30; other++) {
            run("return " + other);
            run(PING);
            assertThat(wasRestored()).isTrue();
        }
        run(PING + " -- once");

        assertThat(wasRestored()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "rawset(_G, 'left', ARGV[1])",
                "string.upper = string.lower redis.call = nil cjson.encode = nil math.random = nil",
                "cjson.encode_number_precision(1) math.randomseed(7) redis.setresp(3)",
                "setmetatable(math, {__index = function() return ARGV[1] end})",
                "collectgarbage() collectgarbage('setpause', 1) collectgarbage('stop')",
                "loadstring('return 1LL')",
                "math.left = 1 error('failed')",
                "math.left = {} for i = 1, 2e4 do math.left[i] = ARGV[1] .. i end math.large = ('x'):rep(1e6)",
                "math.left = 1 while true do redis.call('slow') end"
            })
    void aRunLeavesNothingToTheNextRunOfItsScript(String change) {
        String source = "if ARGV[1] then " + change + """
                 return end
                return {collectgarbage('count') * 1024, tostring({}), collectgarbage('setpause', 200), false,
                  rawget(_G, 'left') or 0, math.left or 0, ('a'):upper(), redis.call('ping'), cjson.encode(12),
                  math.random(1e9)}""";
        Reply untouched = run(source);

        run(source, "secret");

        assertThat(run(source)).isInstanceOf(Reply.Items.class).isEqualTo(untouched);
        assertThat(wasRestored()).isTrue();
    }

    @Test
    void theLargestScriptIsCompiledOnce() {
        String source = "local x = 0 " + "x=x+1 ".repeat(43_000) + "redis.call('ping') return x";

        assertThat(List.of(run(source), run(source))).containsOnly(Reply.of(43_000));
        assertThat(wasRestored()).isTrue();
    }

    @Test
    void largeLibrariesAreCompiledOnceAlsoAfterEachReplacement() {
        List<LuaScript> stable = List.of(library(2_200, "-- first"), library(1_600, "-- second"));
        for (int version = 0; version < 6; version++) {
            LuaScript replaced = library(1_600, "-- version " + version);
            for (LuaScript each : List.of(replaced, stable.getFirst(), stable.getLast(), replaced)) {
                assertThat(call(each).join()).isEqualTo(Reply.of(300_000));
            }
        }

        assertThat(ofDefaultNode.compilations()).isEqualTo(2 + 6);
    }

    @Test
    void aLibraryThatBuildsLargeTablesGetsMoreRoom() {
        LuaScript library = library(
                1,
                "local t = {} for i = 1, 1e4 do t[i] = {i} end redis.register_function('t', function() return t end)");

        IntStream.range(0, 5).forEach(_ -> call(library).join());

        assertThat(ofDefaultNode.compilations()).isEqualTo(2);
    }

    @Test
    void aLibraryWhoseStateExceedsThePoolIsCompiledForEachCall() {
        LuaScript library =
                library(1, "local s = ('x'):rep(9e6) redis.register_function('s', function() return s end)");

        IntStream.range(0, 5).forEach(_ -> assertThat(call(library).join()).isEqualTo(Reply.of(300_000)));

        assertThat(ofDefaultNode.compilations()).isEqualTo(5);
    }

    @Test
    void manyCallsOfALargeLibraryShareItsSandboxes() {
        LuaScript library = library(1_600, "");
        mayReply = new CompletableFuture<>();
        List<CompletableFuture<Reply>> all =
                Stream.generate(() -> call(library)).limit(40).toList();
        // The threads take runs in order, so all calls have begun when this script has ended.
        ofDefaultNode
                .run("ada", LuaScript.of(Bytes.utf8("")), null, timer)
                .toCompletableFuture()
                .join();
        mayReply.complete(true);

        assertThat(all).map(CompletableFuture::join).containsOnly(Reply.of(300_000));
        assertThat(ofDefaultNode.compilations()).isLessThanOrEqualTo(5 + ScriptThreads.USUAL);
    }

    @Test
    void aCallDoesNotWaitForEverForTheSandboxOfAnother() {
        LuaScript library = library(2_200, "");
        mayReply = new CompletableFuture<>();
        List<CompletableFuture<Reply>> all = Stream.generate(() -> call(library))
                .limit(4 + ScriptThreads.USUAL)
                .toList();
        ofDefaultNode
                .run("ada", LuaScript.of(Bytes.utf8("")), null, timer)
                .toCompletableFuture()
                .join();

        while (calls.get() < all.size() && all.stream().noneMatch(CompletableFuture::isDone)) {
            timer.runFor(TimeUnit.SECONDS.toNanos(1));
        }
        mayReply.complete(true);

        assertThat(all).map(CompletableFuture::join).containsOnly(Reply.of(300_000));
    }

    @ParameterizedTest
    @ValueSource(strings = {"error('x')", "redis.call()", "cjson.decode('{')"})
    void anErrorInTheTailCallOfAFunctionOfOneStatementNamesItsLine(String call) {
        String source = "#!lua name=shop\nredis.register_function('f0', function()\n  return " + call + "\nend)";

        assertThat(((Reply.Failed) call(LuaScript.ofLibrary(Bytes.utf8(source))).join()).text())
                .endsWith("script: on @user_function:3.");
    }

    /** Each function needs more memory than a heap has for a run. */
    private static LuaScript library(int functions, String more) {
        return LuaScript.ofLibrary(Bytes.utf8(IntStream.range(0, functions)
                .mapToObj(at -> "redis.register_function('f" + at + "', function(k, a) redis.call('ping', " + at
                        + ") return #('x'):rep(3e5) end)\n")
                .collect(Collectors.joining("", "#!lua name=shop\n", more))));
    }

    private CompletableFuture<Reply> call(LuaScript library) {
        Invocation invocation = new Invocation(List.of(), List.of(), 1, this::reply, "f0", () -> null, _ -> {});
        return ofDefaultNode
                .run("ada", library, invocation, timer)
                .toCompletableFuture()
                .orTimeout(1, TimeUnit.MINUTES);
    }
}
