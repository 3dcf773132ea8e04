package io.dotkv.redis.forward.grpc;

import io.dotkv.bus.Topic;
import io.dotkv.commands.Reply;
import io.dotkv.kernel.DotSet;
import io.dotkv.kernel.Key;
import io.dotkv.kernel.PartitionId;
import io.dotkv.kernel.encoding.MalformedException;
import io.dotkv.proto.bus.v1.Publication;
import io.dotkv.proto.program.v1.MessageKind;
import io.dotkv.proto.program.v1.PartitionWrites;
import io.dotkv.proto.program.v1.PlacedTicket;
import io.dotkv.proto.program.v1.Program;
import io.dotkv.proto.program.v1.ProgramResult;
import io.dotkv.proto.program.v1.RefusalReason;
import io.dotkv.proto.program.v1.RelayedMessage;
import io.dotkv.proto.program.v1.RunProgramsRequest;
import io.dotkv.proto.program.v1.RunProgramsResponse;
import io.dotkv.proto.program.v1.WatchedKey;
import io.dotkv.proto.program.v1.Words;
import io.dotkv.proto.storage.v1.Ticket;
import io.dotkv.redis.Request;
import io.dotkv.redis.database.Footprint;
import io.dotkv.redis.database.Requester;
import io.dotkv.redis.forward.ForwardedProgram;
import io.dotkv.redis.forward.FromHome;
import io.dotkv.redis.forward.ProgramOutcome;
import io.dotkv.redis.forward.ProgramOutcome.NotBegun;
import io.dotkv.redis.forward.ToHome;
import io.dotkv.redis.session.ClientProgram;
import io.dotkv.redis.session.EndedCall;
import io.dotkv.replication.api.ProgramTicket;
import io.dotkv.security.Voucher;
import io.dotkv.storage.api.CallTicket;
import io.dotkv.wire.AlgebraCodec;
import io.dotkv.wire.ReplyCodec;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.SortedMap;
import java.util.TreeMap;

/** Converts the messages of forwarded programs to protobuf messages and back. */
final class ProgramCodec {

    /**
     * The largest result of a program. It is below the largest message that a node accepts, to leave room for the
     * statistics of the program's commands.
     */
    private static final int MAX_RESULT_BYTES = 60 << 20;

    private static final Reply TOO_LARGE =
            new Reply.Failed("ERR the transaction has run, but its replies are too large; ask for less at once");

    private ProgramCodec() {}

    static RunProgramsRequest encode(String sender, ToHome message) {
        RunProgramsRequest.Builder request = RunProgramsRequest.newBuilder().setSender(sender);
        return (switch (message) {
                    case ToHome.Ping _ -> request.setPing(true);
                    case ToHome.Run run -> request.setId(run.id()).setProgram(encode(run));
                    case ToHome.Proceed(long id) -> request.setId(id).setProceed(true);
                    case ToHome.Waived(long id) -> request.setId(id).setWaived(true);
                })
                .build();
    }

    static ToHome decode(RunProgramsRequest request) throws MalformedException {
        return switch (request.getContentCase()) {
            case PING -> new ToHome.Ping();
            case PROGRAM ->
                new ToHome.Run(request.getId(), request.getProgram().getLatestNanos(), decode(request.getProgram()));
            case PROCEED -> new ToHome.Proceed(request.getId());
            case WAIVED -> new ToHome.Waived(request.getId());
            case CONTENT_NOT_SET -> throw new MalformedException("a request without content");
        };
    }

    private static Program.Builder encode(ToHome.Run run) {
        ClientProgram program = run.program().program();
        ForwardedProgram.Terms terms = run.program().terms();
        ForwardedProgram.Client client = run.program().client();
        Program.Builder message = Program.newBuilder()
                .setLatestNanos(run.latestNanos())
                .setDatabase(program.database())
                .setTransaction(program.isTransaction());
        message.getTermsBuilder()
                .setLevel(terms.level())
                .setTimeoutNanos(terms.timeoutNanos())
                .setMaxValueBytes(terms.maxValueBytes())
                .setStrictDatabase(terms.strictDatabase())
                .setEventLetters(terms.eventLetters());
        message.getClientBuilder()
                .setUser(client.user().name())
                .setNode(client.user().isNode())
                .setPolicyRevision(client.user().policyRevision())
                .setAddress(client.address())
                .setCopies(client.copies())
                .setSlowMicros(client.slowMicros());
        for (Request request : program.requests()) {
            Words.Builder words = Words.newBuilder();
            request.words().forEach(word -> words.addWords(AlgebraCodec.encode(word)));
            message.addRequests(words);
        }
        program.watched()
                .forEach((key, version) -> message.addWatchedBuilder()
                        .setKey(AlgebraCodec.encode(key.bytes()))
                        .setVersion(ReplyCodec.encode(version)));
        run.program().scripts().forEach(text -> message.addScripts(AlgebraCodec.encode(text)));
        ProgramTicket ticket = run.program().ticket();
        if (ticket != null) {
            message.getTicketBuilder()
                    .setCall(Ticket.newBuilder()
                            .setSender(ticket.call().sender())
                            .setNumber(ticket.call().number())
                            .setFloor(ticket.call().floor())
                            .setVersion(ticket.call().version()))
                    .setRegion(ticket.region())
                    .setPartition(ticket.partition().number());
        }
        return message;
    }

    private static ForwardedProgram decode(Program message) throws MalformedException {
        SequencedMap<Key, Reply> watched = new LinkedHashMap<>();
        for (WatchedKey each : message.getWatchedList()) {
            watched.put(AlgebraCodec.decodeKey(each.getKey()), ReplyCodec.decode(each.getVersion()));
        }
        var terms = message.getTerms();
        var client = message.getClient();
        return new ForwardedProgram(
                new ClientProgram(
                        message.getDatabase(),
                        AlgebraCodec.decodeAll(message.getRequestsList(), ProgramCodec::decodeRequest),
                        message.getTransaction(),
                        watched),
                new ForwardedProgram.Terms(
                        terms.getLevel(),
                        terms.getTimeoutNanos(),
                        terms.getMaxValueBytes(),
                        terms.getStrictDatabase(),
                        terms.getEventLetters()),
                new ForwardedProgram.Client(
                        new Voucher(client.getUser(), client.getNode(), client.getPolicyRevision()),
                        client.getAddress(),
                        client.getCopies(),
                        client.getSlowMicros()),
                AlgebraCodec.decodeAll(message.getScriptsList(), AlgebraCodec::decode),
                message.hasTicket() ? decodeTicket(message.getTicket()) : null);
    }

    private static ProgramTicket decodeTicket(PlacedTicket ticket) throws MalformedException {
        if (ticket.getPartition() < 0) {
            throw new MalformedException("the partition of a ticket is out of range");
        }
        Ticket call = ticket.getCall();
        if (call.getNumber() <= 0 || call.getFloor() < 0 || call.getVersion() < 0) {
            throw new MalformedException("a number of a ticket is out of range");
        }
        return new ProgramTicket(
                new CallTicket(call.getSender(), call.getNumber(), call.getFloor(), call.getVersion()),
                ticket.getRegion(),
                new PartitionId(ticket.getPartition()));
    }

    private static Request decodeRequest(Words words) throws MalformedException {
        if (words.getWordsCount() == 0) {
            throw new MalformedException("a command without a name");
        }
        return new Request(AlgebraCodec.decodeAll(words.getWordsList(), AlgebraCodec::decode));
    }

    static RunProgramsResponse encode(FromHome message) {
        RunProgramsResponse.Builder response = RunProgramsResponse.newBuilder();
        switch (message) {
            case FromHome.Pong(long homeNanos) -> response.setHomeNanos(homeNanos);
            case FromHome.Waive(long id) -> response.setId(id).setWaive(true);
            case FromHome.AwaitRoom(long id) -> response.setId(id).setAwaitsRoom(true);
            case FromHome.Relayed relayed -> response.setId(relayed.id()).setMessage(encodeRelayed(relayed));
            case FromHome.Calls(long id, List<EndedCall> calls) -> addCalls(calls, response.setId(id));
            case FromHome.Ended(long id, List<EndedCall> calls, ProgramOutcome outcome) -> {
                addCalls(calls, response.setId(id));
                switch (outcome) {
                    case ProgramOutcome.Done done -> response.setResult(encodeResult(done));
                    case NotBegun why -> response.setRefusal(encodeRefusal(why));
                    case ProgramOutcome.Lost _ -> throw new IllegalArgumentException("a home loses no answer");
                }
            }
        }
        return response.build();
    }

    static FromHome decode(RunProgramsResponse response) throws MalformedException {
        long id = response.getId();
        List<EndedCall> calls = AlgebraCodec.decodeAll(response.getCallsList(), ProgramCodec::decodeCall);
        return switch (response.getContentCase()) {
            case HOME_NANOS -> new FromHome.Pong(response.getHomeNanos());
            case WAIVE -> new FromHome.Waive(id);
            case AWAITS_ROOM -> new FromHome.AwaitRoom(id);
            case MESSAGE -> decodeRelayed(id, response.getMessage());
            case RESULT -> new FromHome.Ended(id, calls, decodeResult(response.getResult()));
            case REFUSAL -> new FromHome.Ended(id, calls, decodeRefusal(response.getRefusal()));
            case CONTENT_NOT_SET -> new FromHome.Calls(id, calls);
        };
    }

    private static void addCalls(List<EndedCall> calls, RunProgramsResponse.Builder response) {
        for (EndedCall call : calls) {
            var message = io.dotkv.proto.program.v1.EndedCall.newBuilder()
                    .setCommand(call.command())
                    .setNanos(call.nanos())
                    .setError(call.error())
                    .setHits(call.hits())
                    .setMisses(call.misses());
            call.slowWords().forEach(word -> message.addSlowWords(AlgebraCodec.encode(word)));
            response.addCalls(message);
        }
    }

    private static EndedCall decodeCall(io.dotkv.proto.program.v1.EndedCall call) throws MalformedException {
        return new EndedCall(
                call.getCommand(),
                call.getNanos(),
                call.getError(),
                call.getHits(),
                call.getMisses(),
                AlgebraCodec.decodeAll(call.getSlowWordsList(), AlgebraCodec::decode));
    }

    private static RelayedMessage.Builder encodeRelayed(FromHome.Relayed relayed) {
        return RelayedMessage.newBuilder()
                .setPublication(Publication.newBuilder()
                        .setSpace(relayed.topic().space())
                        .setName(AlgebraCodec.encode(relayed.topic().name()))
                        .setPayload(AlgebraCodec.encode(relayed.payload())))
                .setKind(
                        switch (relayed.kind()) {
                            case PUBLISHED -> MessageKind.MESSAGE_KIND_PUBLISHED;
                            case AWAITED -> MessageKind.MESSAGE_KIND_AWAITED;
                            case NOTIFICATION -> MessageKind.MESSAGE_KIND_NOTIFICATION;
                        });
    }

    private static FromHome decodeRelayed(long id, RelayedMessage message) {
        Publication publication = message.getPublication();
        return new FromHome.Relayed(
                id,
                new Topic(publication.getSpace(), AlgebraCodec.decode(publication.getName())),
                AlgebraCodec.decode(publication.getPayload()),
                switch (message.getKind()) {
                    case MESSAGE_KIND_PUBLISHED -> FromHome.Relayed.Kind.PUBLISHED;
                    case MESSAGE_KIND_AWAITED -> FromHome.Relayed.Kind.AWAITED;
                    case MESSAGE_KIND_NOTIFICATION, MESSAGE_KIND_UNSPECIFIED, UNRECOGNIZED ->
                        FromHome.Relayed.Kind.NOTIFICATION;
                });
    }

    private static RefusalReason encodeRefusal(NotBegun why) {
        return switch (why) {
            case UNABLE -> RefusalReason.REFUSAL_REASON_UNABLE;
            case LATE -> RefusalReason.REFUSAL_REASON_LATE;
            case LACKS_SCRIPT -> RefusalReason.REFUSAL_REASON_LACKS_SCRIPT;
        };
    }

    private static NotBegun decodeRefusal(RefusalReason reason) {
        return switch (reason) {
            case REFUSAL_REASON_LATE -> NotBegun.LATE;
            case REFUSAL_REASON_LACKS_SCRIPT -> NotBegun.LACKS_SCRIPT;
            case REFUSAL_REASON_UNABLE, REFUSAL_REASON_UNSPECIFIED, UNRECOGNIZED -> NotBegun.UNABLE;
        };
    }

    private static ProgramResult encodeResult(ProgramOutcome.Done done) {
        Footprint footprint = done.footprint();
        ProgramResult.Builder message = ProgramResult.newBuilder()
                .setReply(ReplyCodec.encode(done.reply()))
                .setCopies(footprint.copies())
                .setWriteCopies(footprint.writeCopies())
                .addAllCompiled(done.compiled());
        for (Requester.Place place : footprint.fed()) {
            message.addFedBuilder().setDatabase(place.database()).setKey(AlgebraCodec.encode(place.key()));
        }
        footprint
                .writes()
                .forEach((partition, events) -> message.addWritesBuilder()
                        .setPartition(partition.number())
                        .setEvents(AlgebraCodec.encode(events)));
        ProgramResult result = message.build();
        return result.getSerializedSize() <= MAX_RESULT_BYTES
                ? result
                : message.setReply(ReplyCodec.encode(TOO_LARGE)).build();
    }

    private static ProgramOutcome decodeResult(ProgramResult result) throws MalformedException {
        SortedMap<PartitionId, DotSet> writes = new TreeMap<>();
        for (PartitionWrites each : result.getWritesList()) {
            writes.put(new PartitionId(each.getPartition()), AlgebraCodec.decode(each.getEvents()));
        }
        List<Requester.Place> fed = AlgebraCodec.decodeAll(
                result.getFedList(), key -> new Requester.Place(key.getDatabase(), AlgebraCodec.decode(key.getKey())));
        return new ProgramOutcome.Done(
                ReplyCodec.decode(result.getReply()),
                new Footprint(result.getCopies(), fed, writes, result.getWriteCopies()),
                result.getCompiledList());
    }
}
