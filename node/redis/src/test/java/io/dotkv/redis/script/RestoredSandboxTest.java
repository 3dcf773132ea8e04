package io.dotkv.redis.script;

import static org.assertj.core.api.Assertions.assertThat;

import io.dotkv.commands.Reply;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.simulated.SimulatedTime;
import io.dotkv.redis.Request;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The later runs of a script. The test's thread is the event loop, and a reading of the clock takes a microsecond. */
class RestoredSandboxTest {

    private static final String PING = "return redis.call('ping')";

    private final AtomicLong clock = new AtomicLong();
    private final Interpreters interpreters = new Interpreters(ScriptLimits.of(16 << 20), () -> clock.addAndGet(1_000));

    /** Where the calls of the last run were made. */
    private final List<String> places = new CopyOnWriteArrayList<>();

    private CompletableFuture<Boolean> mayReply = CompletableFuture.completedFuture(true);

    private CompletableFuture<Reply> start(String user, String source, String... arguments) {
        places.clear();
        Invocation invocation = new Invocation(
                List.of(),
                Stream.of(arguments).map(Bytes::utf8).toList(),
                1,
                call -> reply("thread", call),
                call -> reply("loop", call));
        return interpreters
                .run(user, LuaScript.of(Bytes.utf8(source)), invocation, new SimulatedTime(1))
                .toCompletableFuture()
                .orTimeout(1, TimeUnit.MINUTES);
    }

    private Reply run(String source, String... arguments) {
        return start("ada", source, arguments).join();
    }

    private CompletionStage<Reply> reply(String place, Request call) {
        places.add(place);
        clock.addAndGet(call.name().equals("slow") ? TimeUnit.SECONDS.toNanos(6) : 0);
        Reply reply = call.name().equals("large") ? Reply.text("x".repeat(70_000)) : Reply.of(places.size());
        return mayReply.thenApply(_ -> reply);
    }

    @Test
    void aShortScriptThatHasRunBeforeNeedsNoOtherThread() {
        String source = "redis.call('a', cjson.encode({1}), cmsgpack.pack(1), ('a'):match('.')) " + PING;
        run(source);

        assertThat(start("ada", source)).isCompletedWithValue(Reply.of(2));
        assertThat(places).containsExactly("loop", "loop");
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

        assertThat(first).isCompletedWithValue(Reply.text("first"));
        assertThat(second.join()).isEqualTo(Reply.text("second"));
    }

    @Test
    void anotherUserGetsANewSandbox() {
        run(PING);
        start("bob", PING).join();

        assertThat(places).containsExactly("thread");
    }

    @Test
    void theSandboxThatWasIdleLongestMakesRoom() {
        run(PING + " -- once");
        run(PING);
        for (int other = 0; other < 30; other++) {
            run("return " + other);
            run(PING);
            assertThat(places).containsExactly("loop");
        }
        run(PING + " -- once");

        assertThat(places).containsExactly("thread");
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
        assertThat(places).containsExactly("loop");
    }

    /** The first calls depend on addresses, on the order of a table, on the collector and on random numbers. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "for i = 1, 1e6 do end",
                "pcall(function() for i = 1, 1e6 do end end)",
                "pcall(string.rep, 'x', 2e6)",
                "local t = {} for i = 1, 1e4 do t[i] = {} end",
                "for i = 1, 1000 do redis.call('ping') end",
                "redis.call('large')",
                "redis.call('slow')",
                "redis.log(redis.LOG_DEBUG, 'once')",
                "setmetatable({}, {})",
                "_G['load' .. 'string']('return 1')"
            })
    void aScriptThatOutgrowsTheLoopGoesOnOnAThreadAndRepeatsNoCommand(String work) {
        String source = """
                if not ARGV[1] then return end
                local sum = 0
                for key, value in pairs({[{}] = 1, [{}] = 2, [ARGV[1]] = 3}) do
                  sum = 10 * sum + redis.call('note', tostring(key), value, math.random(), collectgarbage('count'))
                  collectgarbage()
                end
                %s
                return {sum, redis.call('ping')}""".formatted(work);
        run(source);

        Reply reply = run(source, "go");

        assertThat(reply).isEqualTo(Reply.array(List.of(Reply.of(123), Reply.of(places.size()))));
        assertThat(places).startsWith("loop", "loop", "loop").endsWith("thread");
    }

    @Test
    void aScriptThatIsTooLargeForASnapshotIsCompiledForEachRun() {
        String source = "local x = 0 " + "x=x+1 ".repeat(40_000) + "redis.call('ping') return x";

        assertThat(List.of(run(source), run(source))).containsOnly(Reply.of(40_000));
        assertThat(places).containsExactly("thread");
    }
}
