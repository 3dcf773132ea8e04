package io.dotkv.redis.script;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Lists;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.simulated.SimulatedTime;
import io.dotkv.redis.Request;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a script sees, and how values pass between Lua and replies. */
class LuaSurfaceTest {

    private static final String SHOW = """
            local function show(...)
              local shown = {}
              for at = 1, select('#', ...) do shown[at] = tostring((select(at, ...))) end
              return table.concat(shown, ' ')
            end
            local function why(f) return (select(2, pcall(f)):gsub('^.-:%d+: ', '')) end
            local function hex(bytes) return (bytes:gsub('.', function(c) return ('%02x'):format(c:byte()) end)) end
            """;

    private final Interpreters interpreters = new Interpreters(ScriptLimits.of(64 << 20), () -> 0);

    private Reply run(String source, Function<Request, Reply> commands) {
        Invocation invocation = new Invocation(
                List.of(Bytes.utf8("key")),
                List.of(Bytes.wrap(new byte[] {0, -1}), Bytes.EMPTY),
                1,
                commands.andThen(CompletableFuture::completedFuture));
        Supplier<Reply> once = () -> interpreters
                .run("ada", LuaScript.of(Bytes.utf8(source)), invocation, new SimulatedTime(1))
                .toCompletableFuture()
                .join();
        Reply first = once.get();
        assertThat(once.get()).as("in the restored sandbox").isEqualTo(first);
        return first;
    }

    private Reply run(String source) {
        return run(source, call -> Reply.array(Lists.transform(call.words(), Reply::of)));
    }

    private static Reply items(Reply.Shape shape, Reply... items) {
        return new Reply.Items(shape, List.of(items));
    }

    @ParameterizedTest
    @CsvSource(delimiterString = " => ", quoteCharacter = '`', textBlock = """
            KEYS[1], #ARGV, hex(ARGV[1]), #ARGV[2] => key 2 00ff 0
            10 / 2, 1e15, 1700000000.123, 2^53, '10' + 1, _VERSION => 5 1e+15 1700000000.123 9.007199254741e+15 11 Lua 5.1
            unpack(redis.call('x', 3, 0.1, 2^53, 1 / 3, -1 / 0)) => x 3 0.1 9007199254740992 0.3333333333333333 -inf
            ('%d %5.2f %s'):format(3, 2.5, 'x'), bit.tohex(bit.bxor(255, 1)) => 3  2.50 x 000000fe
            os.clock(), (next(os)), next(os, 'clock'), getmetatable(_G).__index.redis => 0 clock nil nil
            math.mod(7, 3), ('a'):gfind('.')() => 1 a
            server.sha1hex(''), redis.replicate_commands() => da39a3ee5e6b4b0d3255bfef95601890afd80709 true
            redis.error_reply('no').err, redis.error_reply('-MY no').err => ERR no MY no
            pcall(redis.call, 'x', {}) => false ERR Command arguments must be strings or integers
            xpcall(function() error('a', 0) end, string.upper) => false A
            ('rq:job:12'):find('(%a+):(%d+)$') => 4 9 job 12
            ('a.b'):find('.', 1, true) => 2 2
            ('  x y '):match('^%s*(.-)%s*$'), ('f(a(b))c'):match('%b()'), ('ab'):match('()b()') => x y (a(b)) 2 3
            ('say "a" b'):match('(["])(.-)%1') => " a
            ('abc'):gsub('', '-') => -a-b-c- 4
            ('one two'):gsub('%f[%w](%w)', '<%1%%>') => <o%>ne <t%>wo 2
            ('a b c'):gsub('%a', {a = 1, b = false}, 2) => 1 b c 2
            ('ab'):gsub('.', function(c) return redis.call(c:upper())[1] end) => AB 2
            (function() local t = {} for k, v in ('a=1,b=2'):gmatch('(%w)=([^,]*)') do t[#t + 1] = v .. k end return unpack(t) end)() => 1a 2b
            (function() local t = {3, 1, 2} table.sort(t) table.insert(t, 1, 9) return unpack(t) end)() => 9 1 2 3
            cjson.encode({1, 'a/"\\n', {x = {}}, cjson.null, 0.5}) => [1,"a\\/\\"\\n",{"x":{}},null,0.5]
            hex(cjson.decode('"\\\\u00e9\\\\ud83d\\\\ude00"')), cjson.decode(' {"a": [false, -1e2]}').a[2] => c3a9f09f9880 -100
            (pcall(cjson.decode, '[1,]')), (pcall(cjson.encode, {[99] = 1})), (pcall(cjson.encode, 0 / 0)) => false false false
            cjson._NAME, cjson._VERSION, cmsgpack._NAME, cmsgpack._VERSION, cjson.new().null == cjson.null => cjson 2.1.0 cmsgpack lua-cmsgpack 0.4.0 true
            cjson.encode_sparse_array() => false 2 10
            cjson.encode_max_depth(), cjson.decode_max_depth(), cjson.encode_number_precision(), cjson.encode_keep_buffer(), cjson.encode_invalid_numbers(), cjson.decode_invalid_numbers() => 1000 1000 14 true false true
            cjson.encode_sparse_array('on'), cjson.encode({[99] = 1}), cjson.encode({[3] = 1}) => true {"99":1} [null,null,1]
            cjson.encode_sparse_array(nil, 0), cjson.encode({[11] = 1}) => false [null,null,null,null,null,null,null,null,null,null,1]
            cjson.encode_sparse_array(true, 1, 2), cjson.encode({[2] = 1}), cjson.encode({[3] = 1}) => true [null,1] {"3":1}
            cjson.encode_max_depth(2), cjson.encode({{1}}), why(function() cjson.encode({{{}}}) end) => 2 [[1]] Cannot serialise, excessive nesting (3)
            cjson.decode_max_depth('1'), cjson.decode('[1]')[1], why(function() cjson.decode('[[1]]') end) => 1 1 Found too many nested data structures (2) at character 2
            cjson.encode_number_precision(2), cjson.encode({math.pi, 0.125, 125, 135, {[0.333] = 1}}) => 2 [3.1,0.12,1.2e+02,1.4e+02,{"0.33":1}]
            cjson.encode({123456789012345, 0.15, 2^-21}) => [1.2345678901234e+14,0.15,4.7683715820312e-07]
            cjson.encode_invalid_numbers(true), cjson.encode({1 / 0, -1 / 0, 0 / 0}), cjson.encode_invalid_numbers('null'), cjson.encode(0 / 0) => true [inf,-inf,nan] null null
            cjson.decode('0x10'), cjson.decode('-inf'), cjson.decode_invalid_numbers('off'), cjson.decode('-0.5'), why(function() cjson.decode('01') end) => 16 -inf false -0.5 Expected value but found invalid number at character 1
            cjson.decode_invalid_numbers(false), (pcall(cjson.decode, '+1')), (pcall(cjson.decode, 'nan')), (pcall(cjson.decode, '-Inf')), (pcall(cjson.decode, '0x1')) => false false false false false
            cjson.encode({1, 2, 3}), cjson.encode({4}), cjson.encode_keep_buffer(false), cjson.encode({{5}, {}}) => [1,2,3] [4] false [[5],{}]
            cjson.new().encode_max_depth(5), cjson.encode_max_depth(), cjson.encode_max_depth(7), cjson.new().encode_max_depth() => 5 1000 7 1000
            why(function() cjson.encode_number_precision(15) end) => bad argument #1 to 'encode_number_precision' (expected integer between 1 and 14)
            why(function() cjson.encode_keep_buffer('null') end) => bad argument #1 to 'encode_keep_buffer' (invalid option 'null')
            why(function() cjson.encode_max_depth(1, 2) end) => bad argument #2 to 'encode_max_depth' (found too many arguments)
            cmsgpack.unpack_limit(cmsgpack.pack(1, 2), 0) => 1 2
            bit.tohex(-1, 16), bit.tohex(255, -4), bit.tohex(1, -2^31), bit.tohex(1) => ffffffff 00FF 00000001 00000001
            ('%.0f %.0f %% %5.2f %s %.2f %.1e %.1G %f'):format(0.5, 1.5, -0.125, 2.5, 0.375, 125, 25, 0.15) => 0 2 % -0.12 2.5 0.38 1.2e+02 2E+01 0.150000
            ('%.1f %.2f %.0f %g %.f'):format(0.25, 1.005, '2.5', 1 / 0, 4.5) => 0.2 1.00 2 inf 4
            hex(cmsgpack.pack({1, -33, 65536, 1.5, 0.1, 'a', {b = true}})) => 9701d0dfce00010000ca3fc00000cb3fb999999999999aa16181a162c3
            cmsgpack.unpack(cmsgpack.pack(1700000000123, -2^40, 0.1, nil, 'x')) => 1700000000123 -1099511627776 0.1 nil x
            hex(struct.pack('>HBc0s<i3', 258, 2, 'ab', 'c', -2)) => 01020261626300feffff
            struct.unpack('dLc0', struct.pack('dLc0', -0.1, 2, 'ab')) => -0.1 ab 19
            """)
    void expressionsHaveTheValuesOfRedis(String expression, String shown) {
        Reply reply = run(SHOW + "return show(" + expression + ")");

        assertThat(reply instanceof Reply.Bulk(Bytes text) ? new String(text.array(), StandardCharsets.UTF_8) : reply)
                .isEqualTo(shown);
    }

    @Test
    void aResultBecomesAReply() {
        assertThat(run("return {3.9, true, false, {ok = 'a\\r\\nb'}, {err = 'MY e'}, {double = 0.5},"
                        + " {map = {k = 1}}, {set = {m = true}}, nil, 'lost'}"))
                .isEqualTo(items(
                        Reply.Shape.ARRAY,
                        Reply.of(3),
                        Reply.of(1),
                        Reply.NIL,
                        new Reply.Status("a  b"),
                        new Reply.Failed("MY e"),
                        new Reply.Real(0.5),
                        items(Reply.Shape.MAP, Reply.text("k"), Reply.of(1)),
                        items(Reply.Shape.SET, Reply.text("m"))));
    }

    @Test
    void aReplyBecomesAValueOfTheChosenProtocol() {
        Reply pairs = items(Reply.Shape.PAIRS, Reply.text("m"), new Reply.Real(1.5));
        Reply map = items(Reply.Shape.MAP, Reply.text("k"), Reply.OK);
        Reply all = items(Reply.Shape.ARRAY, pairs, map, Reply.NIL);

        assertThat(run("local r = redis.call('x') return r[1][2] .. r[2][2].ok .. tostring(r[3])", _ -> all))
                .isEqualTo(Reply.text("1.5OKfalse"));
        assertThat(run(
                        "redis.setresp(3) local r = redis.call('x')"
                                + " return r[1][1][2].double .. r[2].map.k.ok .. tostring(r[3])",
                        _ -> all))
                .isEqualTo(Reply.text("1.5OKnil"));
    }

    @ParameterizedTest
    @CsvSource(delimiterString = " => ", quoteCharacter = '`', textBlock = """
            redis.call('x') => WRONGTYPE no
            error('why') => ERR user_script:2: why
            error({err = 'MY why'}) => MY why
            x = 1 => ERR user_script:2: Attempt to modify a readonly table
            string.find('a', '[') => ERR user_script:2: malformed pattern (missing ']')
            """)
    void anErrorNamesTheLine(String statement, String text) {
        String source = "\n" + statement;

        assertThat(run(source, _ -> new Reply.Failed("WRONGTYPE no")))
                .isEqualTo(new Reply.Failed(text + " script: on @user_script:2."));
    }
}
