package io.dotkv.cluster.grpc;

import com.google.protobuf.ByteString;
import io.dotkv.cluster.api.paxos.Accepted;
import io.dotkv.cluster.api.paxos.AcceptorAnswer;
import io.dotkv.cluster.api.paxos.AcceptorQuestion;
import io.dotkv.cluster.api.paxos.AcceptorRecord;
import io.dotkv.cluster.api.paxos.AcceptorStart;
import io.dotkv.cluster.api.paxos.Ballot;
import io.dotkv.cluster.api.state.AcceptorId;
import io.dotkv.cluster.api.state.ClusterState;
import io.dotkv.cluster.register.format.RegisterFormat;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.proto.cluster.v1.AskAcceptorRequest;
import io.dotkv.proto.cluster.v1.AskAcceptorResponse;
import io.dotkv.proto.cluster.v1.KnownStart;
import io.dotkv.proto.cluster.v1.NodeInstance;
import io.dotkv.proto.cluster.v1.RegisterValue;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The questions, answers and values of the cluster register, between messages and the core. Decoding refuses with an
 * {@link IllegalArgumentException}. Changes are in {@link StateChangeCodec}.
 */
final class RegisterCodec {
    static final int MAX_STARTS = ClusterState.MAX_MEMBERS;

    /** Far more than anything is counted to, so that whoever raises a number that it was told cannot overflow. */
    private static final long MAX_COUNT = 1L << 60;

    private RegisterCodec() {}

    static AskAcceptorRequest encode(AcceptorQuestion question) {
        AskAcceptorRequest.Builder request = AskAcceptorRequest.newBuilder().setTo(encode(question.to()));
        switch (question) {
            case AcceptorQuestion.Prepare prepare ->
                request.getPrepareBuilder().setBallot(encode(prepare.ballot())).addAllStarts(encode(prepare.starts()));
            case AcceptorQuestion.Accept accept ->
                request.getAcceptBuilder()
                        .setValue(encode(new Accepted(accept.ballot(), accept.state())))
                        .addAllStarts(encode(accept.starts()));
            case AcceptorQuestion.Remind remind ->
                request.getRemindBuilder().setFrom(encode(remind.from())).setStart(encode(remind.start()));
        }
        return request.build();
    }

    static AcceptorQuestion decode(AskAcceptorRequest request) {
        AcceptorId to = decode(request.getTo());
        return switch (request.getKindCase()) {
            case PREPARE -> {
                var prepare = request.getPrepare();
                yield new AcceptorQuestion.Prepare(
                        to, decode(prepare.getBallot()), decodeStarts(prepare.getStartsList()));
            }
            case ACCEPT -> {
                Accepted value = decode(request.getAccept().getValue());
                yield new AcceptorQuestion.Accept(
                        to,
                        value.ballot(),
                        value.state(),
                        decodeStarts(request.getAccept().getStartsList()));
            }
            case REMIND -> {
                var remind = request.getRemind();
                yield new AcceptorQuestion.Remind(to, decode(remind.getFrom()), decode(remind.getStart()));
            }
            case KIND_NOT_SET -> throw new IllegalArgumentException("no known question to an acceptor is set");
        };
    }

    static AskAcceptorResponse encode(AcceptorAnswer answer) {
        AskAcceptorResponse.Builder response = AskAcceptorResponse.newBuilder().setFrom(encode(answer.from()));
        switch (answer) {
            case AcceptorAnswer.Promised promised -> {
                var message = response.getPromisedBuilder()
                        .setBallot(encode(promised.ballot()))
                        .setStart(encode(promised.start()))
                        .addAllStarts(encode(promised.starts()))
                        .setTakenBack(promised.isTakenBack());
                promised.accepted().ifPresent(value -> message.setAccepted(encode(value)));
            }
            case AcceptorAnswer.Took took ->
                response.getTookBuilder()
                        .setBallot(encode(took.ballot()))
                        .setStart(encode(took.start()))
                        .addAllStarts(encode(took.starts()));
            case AcceptorAnswer.Outbid outbid ->
                response.getOutbidBuilder().setBallot(encode(outbid.ballot())).setPromised(encode(outbid.promised()));
            case AcceptorAnswer.Reminded reminded ->
                response.getRemindedBuilder().setStart(encode(reminded.start())).setRecord(encode(reminded.record()));
            case AcceptorAnswer.Overtaken overtaken ->
                response.getOvertakenBuilder()
                        .setStart(encode(overtaken.start()))
                        .setLater(encode(overtaken.later()));
            case AcceptorAnswer.Declined declined ->
                response.getDeclinedBuilder().setSentence(declined.sentence());
        }
        return response.build();
    }

    static AcceptorAnswer decode(AskAcceptorResponse response) {
        AcceptorId from = decode(response.getFrom());
        return switch (response.getKindCase()) {
            case PROMISED -> {
                var promised = response.getPromised();
                yield new AcceptorAnswer.Promised(
                        from,
                        decode(promised.getBallot()),
                        decode(promised.getStart()),
                        decodeStarts(promised.getStartsList()),
                        decode(promised.hasAccepted(), promised.getAccepted()),
                        promised.getTakenBack());
            }
            case TOOK -> {
                var took = response.getTook();
                yield new AcceptorAnswer.Took(
                        from, decode(took.getBallot()), decode(took.getStart()), decodeStarts(took.getStartsList()));
            }
            case OUTBID -> {
                var outbid = response.getOutbid();
                yield new AcceptorAnswer.Outbid(from, decode(outbid.getBallot()), decode(outbid.getPromised()));
            }
            case REMINDED -> {
                var reminded = response.getReminded();
                yield new AcceptorAnswer.Reminded(from, decode(reminded.getStart()), decode(reminded.getRecord()));
            }
            case OVERTAKEN -> {
                var overtaken = response.getOvertaken();
                yield new AcceptorAnswer.Overtaken(from, decode(overtaken.getStart()), decode(overtaken.getLater()));
            }
            case DECLINED ->
                new AcceptorAnswer.Declined(
                        from, WireText.reason(response.getDeclined().getSentence()));
            case KIND_NOT_SET -> throw new IllegalArgumentException("no known answer of an acceptor is set");
        };
    }

    private static io.dotkv.proto.cluster.v1.AcceptorRecord encode(AcceptorRecord record) {
        var message = io.dotkv.proto.cluster.v1.AcceptorRecord.newBuilder()
                .setSelf(encode(record.self()))
                .setStart(encode(record.start()))
                .setRecollected(record.isRecollected())
                .setPromised(encode(record.promised()))
                .setTakenBack(record.isTakenBack())
                .addAllStarts(encode(record.starts()));
        record.accepted().ifPresent(value -> message.setAccepted(encode(value)));
        return message.build();
    }

    private static AcceptorRecord decode(io.dotkv.proto.cluster.v1.AcceptorRecord record) {
        return new AcceptorRecord(
                decode(record.getSelf()),
                decode(record.getStart()),
                record.getRecollected(),
                decode(record.getPromised()),
                decode(record.hasAccepted(), record.getAccepted()),
                record.getTakenBack(),
                decodeStarts(record.getStartsList()));
    }

    static RegisterValue encode(Accepted value) {
        return RegisterValue.newBuilder()
                .setBallot(encode(value.ballot()))
                .setState(encode(value.state()))
                .build();
    }

    static ByteString encode(ClusterState state) {
        return ByteString.copyFrom(RegisterFormat.encode(state));
    }

    static Optional<Accepted> decode(boolean isPresent, RegisterValue value) {
        return isPresent ? Optional.of(decode(value)) : Optional.empty();
    }

    private static Accepted decode(RegisterValue value) {
        if (!value.hasBallot()) {
            throw new IllegalArgumentException("a value of the register has no ballot");
        }
        return new Accepted(decode(value.getBallot()), decodeState(value.getState()));
    }

    static ClusterState decodeState(ByteString state) {
        try {
            return RegisterFormat.decodeState(state.toByteArray());
        } catch (MalformedException e) {
            throw new IllegalArgumentException("what is agreed is malformed: " + e.getMessage(), e);
        }
    }

    static NodeInstance encode(AcceptorId acceptor) {
        return NodeInstance.newBuilder()
                .setNode(acceptor.node().name())
                .setInstance(acceptor.instance())
                .build();
    }

    static AcceptorId decode(NodeInstance acceptor) {
        return new AcceptorId(WireText.node(acceptor.getNode()), WireText.instance(acceptor.getInstance()));
    }

    private static io.dotkv.proto.cluster.v1.Ballot encode(Ballot ballot) {
        return io.dotkv.proto.cluster.v1.Ballot.newBuilder()
                .setRound(ballot.round())
                .setLife(ballot.life())
                .build();
    }

    private static Ballot decode(io.dotkv.proto.cluster.v1.Ballot ballot) {
        return new Ballot(count(ballot.getRound()), ballot.getLife());
    }

    private static io.dotkv.proto.cluster.v1.AcceptorStart encode(AcceptorStart start) {
        return io.dotkv.proto.cluster.v1.AcceptorStart.newBuilder()
                .setNumber(start.number())
                .setLife(start.life())
                .build();
    }

    private static AcceptorStart decode(io.dotkv.proto.cluster.v1.AcceptorStart start) {
        return new AcceptorStart(count(start.getNumber()), start.getLife());
    }

    private static long count(long count) {
        if (count < 0 || count > MAX_COUNT) {
            throw new IllegalArgumentException("nothing is counted to " + Long.toUnsignedString(count));
        }
        return count;
    }

    private static List<KnownStart> encode(SortedMap<AcceptorId, AcceptorStart> starts) {
        return starts.entrySet().stream()
                .map(known -> KnownStart.newBuilder()
                        .setAcceptor(encode(known.getKey()))
                        .setStart(encode(known.getValue()))
                        .build())
                .toList();
    }

    private static SortedMap<AcceptorId, AcceptorStart> decodeStarts(List<KnownStart> starts) {
        if (starts.size() > MAX_STARTS) {
            throw new IllegalArgumentException(
                    "a message has the starts of at most " + MAX_STARTS + " acceptors, this one " + starts.size());
        }
        SortedMap<AcceptorId, AcceptorStart> decoded = new TreeMap<>();
        for (KnownStart known : starts) {
            AcceptorId acceptor = decode(known.getAcceptor());
            if (decoded.put(acceptor, decode(known.getStart())) != null) {
                throw new IllegalArgumentException("two starts of " + acceptor);
            }
        }
        return decoded;
    }
}
