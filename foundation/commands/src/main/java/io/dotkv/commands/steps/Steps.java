package io.dotkv.commands.steps;

import io.dotkv.commands.Allowance;
import io.dotkv.commands.Command;
import io.dotkv.commands.PackedItems;
import io.dotkv.commands.Reply;
import io.dotkv.commands.Verb;
import io.dotkv.kernel.Bytes;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One long command as a series of short commands on its key, the <i>steps</i>. If nothing else changes the key
 * meanwhile, the steps have the effect and the reply of the whole command.
 *
 * <p>The caller runs the {@link #next} step and passes its reply to {@link #took}, until there is a {@link #reply}. One
 * thread at a time.
 */
public abstract class Steps {

    /** A step of this many elements keeps a shard busy for a few milliseconds. */
    private static final int ELEMENTS = 1_000;

    final Command command;

    /** The most elements of the next step. */
    int size = ELEMENTS;

    /** The sum of the counts that the steps have replied. */
    long total;

    private final PackedItems items = new PackedItems();
    private Reply.Shape shape = Reply.Shape.ARRAY;
    private long reservedBytes;
    private boolean dropsItems;
    private @Nullable Reply reply;

    Steps(Command command) {
        this.command = command;
    }

    /** Whether a command has so many arguments that a replica could refuse to run it in one piece. */
    public static boolean areNeededFor(Command command) {
        return command.arguments().size() > Allowance.MAX_IDS && ArgumentSteps.isLongWrite(command);
    }

    /**
     * The steps of a command; null if it cannot be divided.
     *
     * @param command one for which steps {@linkplain #areNeededFor are needed}, or one that a replica has refused as
     *     too long. In the second case, the replica has already checked the command's options and the type of the key
     * @param seed for a command that picks at random
     */
    public static @Nullable Steps of(Command command, long seed) {
        return switch (command.verb().name()) {
            case "lpop", "rpop", "spop", "zpopmin", "zpopmax" ->
                command.arguments().isEmpty() ? null : new PopSteps(command);
            case "srandmember", "hrandfield", "zrandmember" ->
                command.arguments().isEmpty() ? null : new PickSteps(command, seed);
            case "lrange", "ltrim", "zremrangebyrank" -> new IndexSteps(command);
            case "zrange", "zrevrange", "zrangebyscore", "zrevrangebyscore", "zrangebylex", "zrevrangebylex" ->
                RangeSteps.of(command);
            case "zremrangebyscore", "zremrangebylex" -> new RangeRemovalSteps(command);
            case "xrange", "xrevrange" -> new StreamRangeSteps(command);
            case "smembers", "hgetall", "hkeys", "hvals" -> new ListingSteps(command);
            case "lrem", "lpos" -> new SearchSteps(command);
            case "geosearch",
                    "georadius_ro",
                    "georadiusbymember_ro",
                    ".geosearch",
                    ".georadius",
                    ".georadiusbymember" -> new GeoSteps(command);
            case "linsert" -> new InsertSteps(command);
            case ".xclaim" -> new ClaimSteps(command);
            case ".xpending" -> command.arguments().size() == 1 ? null : new PendingSteps(command);
            case "hsetex" ->
                ConditionalFieldSteps.hasCondition(command.arguments())
                        ? new ConditionalFieldSteps(command)
                        : ArgumentSteps.of(command);
            case "get", "getrange", "substr", "bitcount", "bitpos" -> new StringSteps(command);
            default -> ArgumentSteps.of(command);
        };
    }

    /**
     * Commands to try on an absent key before the first step. If a trial fails, its error is the reply, so that a
     * malformed argument near the end of a long command changes nothing.
     */
    public List<Command> trials() {
        return List.of();
    }

    /** The step to run now. It stays the same until {@link #took} is called. */
    public abstract Command next();

    /** Takes the reply of a step that has succeeded. */
    abstract void advance(Reply ofStep);

    /**
     * Takes the reply of the step. If large elements made the step too long, the step is tried again with fewer
     * elements.
     */
    public final void took(Reply ofStep) {
        if (size > 1 && Reply.hasCause(ofStep, Reply.Cause.TOO_LONG)) {
            size = Math.ceilDiv(size, 4);
        } else if (ofStep instanceof Reply.Failed error) {
            fail(error);
        } else {
            advance(ofStep);
        }
    }

    /** The reply of the whole command; null while a step has to follow. */
    public final @Nullable Reply reply() {
        return reply;
    }

    /** About how much memory is held by the items that the steps have collected for the reply. */
    public final long heldBytes() {
        return reservedBytes + items.sizeBytes();
    }

    /** The items that the steps have collected, in whole elements. The reply will have this list. */
    public final PackedItems items() {
        return items;
    }

    /** Leaves the items out of the reply, for a caller that wants only the effect. A pop then takes all it asks for. */
    public final void dropItems() {
        dropsItems = true;
    }

    public final Reply.Shape shape() {
        return shape;
    }

    public void fail(Reply.Failed error) {
        end(error);
    }

    final void end(Reply ofCommand) {
        reply = ofCommand;
    }

    final void endWithItems() {
        end(new Reply.Items(shape, items));
    }

    final void shape(Reply.Shape ofReply) {
        shape = ofReply;
    }

    /** Announces memory that the reply takes from the next step on. */
    final void reserve(long bytes) {
        reservedBytes += bytes;
    }

    final void collect(Reply item) {
        if (!dropsItems) {
            items.add(item);
        }
    }

    /** Collects the items and the shape of a step's reply, and returns the number of elements in that reply. */
    final int collectAll(Reply ofStep) {
        Reply.Items some = (Reply.Items) ofStep;
        shape = some.shape();
        some.items().forEach(this::collect);
        return some.items().size() / (shape == Reply.Shape.PAIRS ? 2 : 1);
    }

    final Command step(Verb verb, Bytes... arguments) {
        return Command.of(verb, command.key(), arguments);
    }

    final Command step(Verb verb, List<Bytes> first, List<Bytes> rest) {
        List<Bytes> arguments = new ArrayList<>(first.size() + rest.size());
        arguments.addAll(first);
        arguments.addAll(rest);
        return new Command(verb, command.key(), arguments);
    }

    final boolean isVerb(String name) {
        return command.verb().name().equals(name);
    }

    static long numberOf(Reply reply) {
        return ((Reply.Int) reply).value();
    }

    static List<Reply> itemsOf(Reply reply) {
        return ((Reply.Items) reply).items();
    }

    static Bytes bytesOf(Reply reply) {
        return ((Reply.Bulk) reply).bytes();
    }
}
