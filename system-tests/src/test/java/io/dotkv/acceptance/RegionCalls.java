package io.dotkv.acceptance;

import io.dotkv.acceptance.RegionLedger.Fate;
import io.dotkv.acceptance.RegionLedger.Item;
import io.dotkv.acceptance.RegionLedger.Kind;
import io.dotkv.launcher.RespClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Random;
import java.util.function.BooleanSupplier;

/** The clients of one region in {@link RegionDrillTest}. They use the Redis ports of its nodes at the default level. */
final class RegionCalls implements Workload {
    private final RegionLedger ledger;
    private final List<RunningNode> nodes;

    RegionCalls(RegionLedger ledger, List<RunningNode> nodes) {
        this.ledger = ledger;
        this.nodes = nodes;
    }

    @Override
    public BooleanSupplier client(int number, Random random) {
        return () -> {
            try (RespClient redis = nodes.get(random.nextInt(nodes.size())).connectRedis()) {
                return operate(redis, random);
            } catch (IOException refused) {
                return false;
            }
        };
    }

    private boolean operate(RespClient redis, Random random) {
        return switch (random.nextInt(12)) {
            case 0, 1 -> increment(redis);
            case 2, 3, 4 -> keepOrRemove(redis, ledger.next(Kind.MEMBER), random);
            case 5, 6, 7 -> keepOrRemove(redis, ledger.next(Kind.SESSION), random);
            case 8, 9 -> add(redis, ledger.next(Kind.ENTRY));
            case 10 -> letExpire(redis, ledger.next(Kind.SESSION));
            default -> ledger.takeShared().map(item -> remove(redis, item)).orElseGet(() -> increment(redis));
        };
    }

    private boolean increment(RespClient redis) {
        boolean isDone = isDone(redis, "INCR", RegionLedger.COUNTER);
        ledger.incremented(isDone);
        return isDone;
    }

    private boolean keepOrRemove(RespClient redis, Item item, Random random) {
        if (!add(redis, item)) {
            return false;
        }
        int choice = random.nextInt(4);
        if (choice == 0) {
            return remove(redis, item);
        }
        if (choice == 1
                && item.kind() == Kind.SESSION
                && isDone(redis, "EXPIRE", item.name(), RegionLedger.RENEWED_SECONDS)) {
            ledger.renewed(item);
        }
        ledger.release(item);
        return true;
    }

    private boolean add(RespClient redis, Item item) {
        boolean isDone = switch (item.kind()) {
            case MEMBER -> isDone(redis, "SADD", RegionLedger.SET, item.name());
            case ENTRY -> isDone(redis, "XADD", RegionLedger.STREAM, "*", "name", item.name());
            case SESSION -> isDone(redis, "SET", item.name(), item.name(), "EX", RegionLedger.FIRST_SECONDS);
        };
        ledger.note(item, isDone ? Fate.PRESENT : Fate.EITHER);
        return isDone;
    }

    private boolean remove(RespClient redis, Item item) {
        boolean isDone = item.kind() == Kind.MEMBER
                ? isDone(redis, "SREM", RegionLedger.SET, item.name())
                : isDone(redis, "DEL", item.name());
        ledger.note(item, isDone ? Fate.ABSENT : Fate.EITHER);
        return isDone;
    }

    private boolean letExpire(RespClient redis, Item session) {
        ledger.note(session, Fate.ABSENT);
        return isDone(redis, "SET", session.name(), session.name(), "PX", 300);
    }

    private static boolean isDone(RespClient redis, Object... words) {
        try {
            return !redis.text(words).startsWith("-");
        } catch (UncheckedIOException lost) {
            return false;
        }
    }

    @Override
    public void check() {
        ledger.check(nodes.getFirst());
    }
}
