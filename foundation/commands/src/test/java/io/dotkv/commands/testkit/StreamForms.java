package io.dotkv.commands.testkit;

import java.util.List;
import java.util.stream.Stream;

/**
 * The {@linkplain CommandForms forms} of random commands on streams. They leave out what differs from Valkey on
 * purpose: automatic ids, and the number of entries that an approximate trim removes.
 */
public final class StreamForms {

    /** The verbs. */
    public static final List<String> ONE_KEY = """
            xadd @stream nomkstream|maxlen,20|maxlen,=,$count|minid,$id|limit,$count? $newId|$newId|$id $name,$text+
            =xadd @stream $newId $name $item
            =xadd @stream $newId $name $item
            =xadd @stream $newId $name $item
            =xadd @stream $newId $name $item
            xlen @stream
            xrange @stream -|$idBound +,count,$index|$idBound
            xrevrange @stream +|$idBound -|$idBound count,$index?
            xdel @stream $id $id?
            xack @stream g0|g1 $id $id? $id?
            xsetid @stream $id|$newId entriesadded,$count? maxdeletedid,$id?
            """.lines().toList();

    /** The verbs, and the commands that the Redis port makes of verbs. */
    public static final List<String> ALL =
            Stream.concat(ONE_KEY.stream(), """
            xtrim @stream maxlen,$count|minid,=,$id|maxlen,9,limit,$count|maxlen,~,1000,limit,$index
            xread count,$index|noack? streams @stream,$id|@stream,+|@stream,@stream,$,$id
            xgroup create @stream g0|g1 0|$|$id mkstream? entriesread,$index?
            =xgroup create @stream g0|g1 0|$ mkstream
            xgroup setid @stream g0|g1 $|-|$id entriesread,$count?
            xgroup createconsumer,@stream,g0,c0|delconsumer,@stream,g0,c1|delconsumer,@stream,g1,c0|destroy,@stream,g1
            =xreadgroup group g0|g1 c0|c1 count,1|count,$count? streams @stream >
            =xreadgroup group g0|g1 c0|c1 count,1|count,$count? streams @stream >
            xreadgroup group g0|g1 c0|c1 count,$index? noack? streams @stream,0|@stream,>|@stream,@stream,>,$id
            xpending @stream g0|g1
            xpending @stream g0|g1 idle,0|idle,5000000? -|$idBound +|$idBound $count c0|c1?
            xclaim @stream g0|g1 c0|c1 0|0|5000000 $id $id? force? justid? idle,9000000|retrycount,$index|lastid,$id?
            xautoclaim @stream g0|g1 c0|c1 0|0|5000000 -|$idBound count,$count? justid?
            xinfo groups,@stream|consumers,@stream,g0
            xinfo stream @stream full|full,count,$index?
            =type,@stream|exists,@stream|del,@stream|set,@string,x|copy,@stream,@stream,replace|rename,@stream,@stream
            """.lines()).toList();

    private StreamForms() {}
}
