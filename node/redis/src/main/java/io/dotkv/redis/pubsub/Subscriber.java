package io.dotkv.redis.pubsub;

import io.dotkv.bus.Bus;
import io.dotkv.bus.Topic;
import io.dotkv.commands.CommandException;
import io.dotkv.commands.Glob;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.ByteBudget;
import io.dotkv.kernel.Bytes;
import io.dotkv.redis.session.Inbox;
import io.dotkv.redis.session.Session;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * The subscriptions of one connection. A change of the subscriptions is confirmed to the client only when the other
 * nodes know of the change. So the client gets every message for which {@code PUBLISH} has counted it as a receiver,
 * and gets it between the confirmations of {@code SUBSCRIBE} and {@code UNSUBSCRIBE}.
 *
 * <p>The <i>flavor</i> of a subscription says whether it is to a channel, a pattern or a shard channel.
 *
 * <p>On the session's scheduler.
 */
final class Subscriber {

    private final Session session;
    private final Bus bus;
    private final Inbox<Delivery> inbox;
    private final Map<Flavor, Map<Bytes, Bus.Listening>> subscriptions = new EnumMap<>(Flavor.class);
    private boolean awaitsReply;

    private record Delivery(Flavor flavor, Bytes subscribed, Bytes channel, Bytes payload) {}

    Subscriber(Session session, Bus bus, ByteBudget inboxes) {
        this.session = session;
        this.bus = bus;
        this.inbox = new Inbox<>(session, inboxes, all -> all.forEach(this::receive));
        session.onReset(this::reset);
    }

    private Map<Bytes, Bus.Listening> of(Flavor flavor) {
        return subscriptions.computeIfAbsent(flavor, _ -> new LinkedHashMap<>());
    }

    int count(Flavor flavor) {
        return of(flavor).size();
    }

    /** Subscribes to all of the topics, or to none. */
    CompletionStage<Reply> subscribe(Flavor flavor, List<Topic> topics) {
        Map<Bytes, Bus.Listening> own = of(flavor);
        List<Bytes> added = new ArrayList<>();
        List<Reply> confirmations = new ArrayList<>();
        for (Topic topic : topics) {
            Bytes name = topic.name();
            if (!own.containsKey(name) && !session.isClosed()) {
                Bus.Listening listening = bus.subscribe(
                        topic,
                        (channel, payload) -> inbox.add(
                                new Delivery(flavor, name, channel, payload),
                                (long) channel.length() + payload.length()));
                if (listening == null) {
                    added.forEach(each -> end(flavor, each));
                    throw new CommandException(
                            Reply.Failed.notApplied("The node has no room for more subscriptions. (OVERLOADED)"));
                }
                own.put(name, listening);
                added.add(name);
            }
            confirmations.add(confirmation(flavor.subscribe, flavor, name));
        }
        inbox.hold();
        return whenSettled(() -> {
            confirmations.forEach(session::push);
            inbox.release();
        });
    }

    /** @param named the subscriptions to end; if the list is empty, all subscriptions of the flavor end */
    CompletionStage<Reply> unsubscribe(Flavor flavor, List<Bytes> named) {
        List<Bytes> names = named.isEmpty() ? List.copyOf(of(flavor).keySet()) : named;
        names.stream().map(of(flavor)::get).filter(Objects::nonNull).forEach(Bus.Listening::withdraw);
        return whenSettled(() -> {
            inbox.deliver();
            for (Bytes name : names) {
                end(flavor, name);
                session.push(confirmation(flavor.unsubscribe, flavor, name));
            }
            if (names.isEmpty()) {
                session.push(confirmation(flavor.unsubscribe, flavor, null));
            }
        });
    }

    /**
     * Takes a message that the node sends to this connection alone, such as Sentinel's {@code +switch-master}. The
     * client gets it once for each of its subscriptions that matches the channel.
     */
    void offer(Bytes channel, Bytes payload) {
        long sizeBytes = (long) channel.length() + payload.length();
        if (of(Flavor.CHANNEL).containsKey(channel)) {
            inbox.add(new Delivery(Flavor.CHANNEL, channel, channel, payload), sizeBytes);
        }
        for (Bytes pattern : of(Flavor.PATTERN).keySet()) {
            if (Glob.matches(pattern, channel)) {
                inbox.add(new Delivery(Flavor.PATTERN, pattern, channel, payload), sizeBytes);
            }
        }
    }

    /**
     * Keeps messages back until the running command has been answered. So a client that publishes to a channel that it
     * has subscribed to gets the reply to {@code PUBLISH} before the message.
     */
    void holdUntilReply() {
        if (!awaitsReply) {
            awaitsReply = true;
            inbox.hold();
            session.afterReply(() -> {
                awaitsReply = false;
                inbox.release();
            });
        }
    }

    private CompletionStage<Reply> whenSettled(Runnable confirm) {
        return bus.settled()
                .thenApplyAsync(
                        _ -> {
                            confirm.run();
                            session.subscribed(subscriptions.values().stream().anyMatch(own -> !own.isEmpty()));
                            return Session.NO_REPLY;
                        },
                        session.scheduler()::execute);
    }

    private Reply confirmation(String command, Flavor flavor, @Nullable Bytes name) {
        int count = flavor == Flavor.SHARD
                ? of(flavor).size()
                : of(Flavor.CHANNEL).size() + of(Flavor.PATTERN).size();
        return new Reply.Items(Reply.Shape.PUSH, List.of(Reply.text(command), Reply.of(name), Reply.of(count)));
    }

    private void end(Flavor flavor, Bytes name) {
        Bus.Listening listening = of(flavor).remove(name);
        if (listening != null) {
            listening.close();
        }
    }

    /** Checks the user's roles again, because they may have changed since the subscription began. */
    private void receive(Delivery message) {
        if (of(message.flavor()).containsKey(message.subscribed())
                && ChannelAccess.isWithin(session.share().covered(), message.channel(), message.payload())
                && session.isAuthenticated()
                && session.context()
                        .caller()
                        .has(ChannelAccess.toReceive(session.databases(), message.channel(), message.payload()))) {
            session.push(message.flavor().message(message.subscribed(), message.channel(), message.payload()));
        }
    }

    private void reset() {
        subscriptions.values().forEach(own -> own.values().forEach(Bus.Listening::close));
        subscriptions.clear();
        session.subscribed(false);
        inbox.deliver();
    }
}
