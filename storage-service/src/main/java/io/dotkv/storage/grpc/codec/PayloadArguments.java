package io.dotkv.storage.grpc.codec;

import io.dotkv.kernel.Bytes;
import io.dotkv.kernel.Delta;
import io.dotkv.kernel.Leaf;
import io.dotkv.kernel.encoding.MalformedException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.TreeMap;
import java.util.function.IntConsumer;
import java.util.function.UnaryOperator;

/** Keeps the values of a command from travelling back to its sender inside the command's delta. */
final class PayloadArguments {

    /** A shorter value is cheaper to send than to look up. */
    private static final int LEAST_BYTES = 64;

    private PayloadArguments() {}

    /** @param numbers gets nothing, or for each leaf 0 or the number of the argument that is its payload */
    static Delta leaveOut(Delta delta, List<Bytes> arguments, IntConsumer numbers) {
        TreeMap<Bytes, Integer> known = new TreeMap<>();
        for (int index = 0; index < arguments.size(); index++) {
            if (arguments.get(index).length() >= LEAST_BYTES) {
                known.put(arguments.get(index), index + 1);
            }
        }
        return known.isEmpty()
                ? delta
                : withPayloads(delta, payload -> {
                    int number = known.getOrDefault(payload, 0);
                    numbers.accept(number);
                    return number == 0 ? payload : Bytes.EMPTY;
                });
    }

    static Delta restore(Delta delta, List<Bytes> arguments, List<Integer> numbers) throws MalformedException {
        if (numbers.isEmpty()) {
            return delta;
        } else if (numbers.size() != countLeaves(delta)
                || Collections.min(numbers) < 0
                || Collections.max(numbers) > arguments.size()) {
            throw new MalformedException("the payloads of a change name arguments that its command does not have");
        }
        Iterator<Integer> next = numbers.iterator();
        return withPayloads(delta, payload -> {
            int number = next.next();
            return number == 0 ? payload : arguments.get(number - 1);
        });
    }

    private static int countLeaves(Delta delta) {
        int count = delta.leaves().size();
        for (Delta part : delta.parts()) {
            count += countLeaves(part);
        }
        return count;
    }

    private static Delta withPayloads(Delta delta, UnaryOperator<Bytes> change) {
        List<Leaf> leaves = new ArrayList<>(delta.leaves().size());
        for (Leaf leaf : delta.leaves()) {
            leaves.add(leaf.holding(change.apply(leaf.payload())));
        }
        List<Delta> parts = new ArrayList<>(delta.parts().size());
        delta.parts().forEach(part -> parts.add(withPayloads(part, change)));
        return new Delta(delta.key(), leaves, delta.context(), delta.events(), delta.history(), parts, delta.attempt());
    }
}
