package io.dotkv.redis.forward;

import io.dotkv.bus.Bus;
import io.dotkv.kernel.Bytes;
import io.dotkv.redis.database.DatabaseSettings;
import io.dotkv.redis.database.Databases;
import io.dotkv.redis.session.ClientProgram;
import io.dotkv.replication.api.ProgramTicket;
import io.dotkv.security.Voucher;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A program, with all that the home needs to know about its client and that client's node.
 *
 * @param scripts the texts of the scripts that the requests name by their SHA-1; empty unless the home has asked for
 *     them
 * @param ticket null if the program leaves no receipt
 */
public record ForwardedProgram(
        ClientProgram program,
        Terms terms,
        Client client,
        List<Bytes> scripts,
        @Nullable ProgramTicket ticket) {

    public ForwardedProgram(ClientProgram program, Terms terms, Client client, List<Bytes> scripts) {
        this(program, terms, client, scripts, null);
    }

    /** The settings of a node on which the result of a program depends. The home must have equal settings. */
    public record Terms(String level, long timeoutNanos, int maxValueBytes, int strictDatabase, String eventLetters) {

        static Terms of(Databases databases, @Nullable Bus bus) {
            DatabaseSettings settings = databases.settings();
            return new Terms(
                    settings.level().toString(),
                    settings.timeoutNanos(),
                    settings.maxValueBytes(),
                    databases.strictNumber(),
                    bus == null ? "" : bus.eventLetters());
        }
    }

    /**
     * Who has sent a program.
     *
     * @param copies how many replicas have confirmed the client's last change
     * @param slowMicros the threshold of {@code SLOWLOG} at the client's node; negative if that node logs nothing
     */
    public record Client(Voucher user, String address, int copies, long slowMicros) {}

    ForwardedProgram with(List<Bytes> texts) {
        return new ForwardedProgram(program, terms, client, texts, ticket);
    }

    ForwardedProgram under(ProgramTicket issued) {
        return new ForwardedProgram(program, terms, client, scripts, issued);
    }
}
