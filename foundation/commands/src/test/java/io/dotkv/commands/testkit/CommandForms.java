package io.dotkv.commands.testkit;

import java.util.List;

/**
 * The forms of random commands, one in a line. A part is one of its choices between bars, and a choice is words between
 * commas. A part that ends with {@code ?} may be left out, and one that ends with {@code +} is repeated. {@code @kind}
 * is a key, and {@code $name} a word that {@link RandomCommands} draws. A form after {@code =} is never spoilt.
 */
public final class CommandForms {

    /** The verbs of {@link io.dotkv.commands.verbs.Verbs}. */
    public static final List<String> ONE_KEY =
            """
            set @string $text nx|xx|ifeq,$text? get? keepttl|ex,$seconds|px,$millis|exat,$at|pxat,$atMillis?
            set @string $text get|nx|xx|keepttl|persist|ifeq,$text|ex,$seconds|pxat,$atMillis+
            set|setnx|getset|append|delifeq @string $text
            setex @string $seconds $text
            psetex @string $millis $text
            get|get|getdel|strlen @string
            getex @string persist|ex,$seconds|px,$millis|exat,$at|pxat,$atMillis? persist|nx|get?
            getrange|substr @string $index $index
            setrange @string $count $text
            setbit @string $count 0|1
            getbit @string $count
            bitcount @string $index,$index|$index,$index,bit|$index,$index,byte|$index?
            incr|decr @string
            incrby|decrby @string $integer
            incrbyfloat @string $float
            del|unlink @any
            exists|touch|type|persist @any
            ttl|pttl|expiretime|pexpiretime @any
            expire @any $seconds nx|xx?
            pexpire @any $millis nx|xx?
            expireat @any $at nx|xx|gt|lt? xx|gt|lt?
            pexpireat @any $atMillis nx|xx|gt|lt?
            hset|hset|hmset @hash $name,$text+
            hset @hash $name,$text+
            hsetnx @hash $name $text
            hget|hexists|hstrlen @hash $name
            hmget|hdel|hdel @hash $name+
            =hgetdel @hash fields 1,$name|2,$name,$name|1,$name,$name|$item,$name
            =hexpire @hash $seconds|$seconds|0|x nx|xx|nx,xx|x? fields 1,$name|2,$name,$name|2,$name
            =hpexpire @hash $millis nx|xx? fields 1,$name|2,$name,$name
            =hexpireat @hash $at nx|xx|gt|lt? xx|gt|lt? fields 1,$name|3,$name,$name,$name
            =hpexpireat @hash $atMillis nx|xx|gt|lt? fields 1,$name|3,$name,$name,$name
            httl|hpttl|hexpiretime|hpexpiretime @hash fields 1,$name|4,$name,$name,$name,$name
            hpersist @hash fields 1,$name|2,$name,$name
            =hgetex @hash persist|ex,$seconds|px,$millis|exat,$at|pxat,$atMillis|ex,1,persist? fields 2 $name $name
            =hsetex @hash nx|xx? fnx|fxx? keepttl|ex,$seconds|pxat,$atMillis? fields 1 $name $text
            =hsetex @hash fnx|fxx|persist? px,$millis|exat,$at fields 2 $name $text $name $text
            hlen|hkeys|hvals|hgetall @hash
            hincrby @hash $name $integer
            hincrbyfloat @hash $name $float
            hrandfield @hash $index|$index,withvalues?
            hscan @hash 0 match,$glob? count,$count? novalues|novalues|noscores?
            sadd @set $name+
            sadd|srem|smismember @set $name+
            sismember @set $name
            scard|smembers @set
            spop @set $count?
            srandmember @set $index?
            sscan @set 0 match,$glob? count,$count?
            zadd @zset $score,$name+
            zadd @zset nx|xx? gt|lt? ch? $score,$name+
            zadd @zset nx|xx|gt|lt? incr $score $name
            zincrby @zset $score $name
            zrem|zmscore @zset $name+
            zscore @zset $name
            zcard @zset
            zrank|zrevrank @zset $name withscore?
            zrange @zset $index $index rev? withscores?
            zrange @zset $bound $bound byscore rev? limit,$count,$index? withscores?
            zrevrange @zset $index $index withscores|rev|byscore|limit,0,1|limit,1,-1?
            zrangebyscore|zrevrangebyscore @zset $bound $bound withscores? limit,$count,$index?
            zcount|zcount|zremrangebyscore @zset $bound $bound
            zremrangebyrank @zset $index $index
            zpopmin|zpopmax @zset $count?
            zrandmember @zset $index|$index,withscores?
            zscan @zset 0 match,$glob? count,$count? noscores|noscores|novalues?
            =zadd @lex 2,$name+
            zrange @lex $lex $lex bylex rev? limit,$count,$index?
            zrangebylex|zrevrangebylex @lex $lex $lex limit,$count,$index|withscores?
            zlexcount|zlexcount|zremrangebylex @lex $lex $lex
            lpush|rpush @list $item+
            lpush|rpush|lpushx|rpushx @list $item+
            lpop|rpop @list $count?
            llen @list
            lindex @list $index
            lset @list $index $item
            lrange @list $index,$index|0,-1
            ltrim @list $index,$index|1,-2
            linsert @list before|after $item $item
            lrem @list $index $item
            lpos @list $item rank,$index? count,$count? maxlen,$count?
            """.concat(ValueForms.ONE_KEY).lines().toList();

    /** The commands that the Redis port makes of several verbs. */
    public static final List<String> SEVERAL_KEYS =
            """
            mget @string @any @string?
            =mset|msetnx @string $text @string,$text?
            =msetex 1,@string,$text|2,@string,$text,@any,$text nx|xx|get? keepttl|ex,$seconds|px,$millis|pxat,$atMillis?
            del|unlink|exists|exists|touch @any @any
            =rename|renamenx @any @any
            =rename|copy @list,@list|@zset,@zset|@hash,@hash|@set,@set
            =copy @any @any replace?
            smove @set @set $name
            =sinter|sunion|sdiff @set @set @set?
            =sinterstore|sunionstore|sdiffstore @set @set @set?
            sintercard 2 @set @set limit,$count?
            rpoplpush @list @list
            lmove @list @list left|right left|right
            lmpop 2 @list @list left|right count,$count?
            zmpop 2 @zset @zset min|max count,$count?
            zunion|zinter 2 @zset @zset|@set weights,2,0.5|weights,0,-1? aggregate,min|aggregate,max|aggregate,sum? withscores?
            zunionstore|zinterstore @zset 2 @zset @zset|@set weights,2,0.5? aggregate,min|aggregate,max?
            zdiff 2 @zset @zset|@set withscores?
            zdiffstore @zset 2 @zset @zset|@set
            zintercard 2 @zset @zset limit,$count?
            zrangestore @zset @zset $index,$index|$bound,$bound,byscore rev?
            """.concat(ValueForms.SEVERAL_KEYS).lines().toList();

    private CommandForms() {}
}
