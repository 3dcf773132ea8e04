package io.dotkv.replication.grpc.codec;

import io.dotkv.kernel.PartitionId;
import io.dotkv.proto.replication.v1.ScrubFinding;
import io.dotkv.proto.replication.v1.ScrubRequest;
import io.dotkv.proto.replication.v1.ScrubResponse;
import io.dotkv.replication.api.AdminOperation;
import io.dotkv.replication.api.Operation;
import io.dotkv.replication.api.ScrubJob;
import io.dotkv.replication.api.ScrubReport;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/** Decodes the request for a scrub, and encodes its reports. */
public final class ScrubCodec {
    private ScrubCodec() {}

    public static Operation<ScrubReport> decode(ScrubRequest request, Consumer<ScrubReport> progress) {
        RequestCheck check = new RequestCheck("The scrub");
        Set<PartitionId> partitions = new TreeSet<>();
        for (int number : request.getPartitionsList()) {
            if (number < 0 || number >= PartitionId.MAX_PARTITIONS) {
                check.wrong("partitions", "name no partition: " + Integer.toUnsignedString(number));
                break;
            }
            partitions.add(new PartitionId(number));
        }
        if (request.getBytesPerSecond() < 0) {
            check.wrong("bytes_per_second", "is too large");
        }
        return check.passed(new AdminOperation.Scrub(new ScrubJob(partitions, request.getBytesPerSecond()), progress));
    }

    /** A report with the findings from the given number on, which were not sent yet. */
    public static ScrubResponse encode(ScrubReport report, int findingsSent, boolean isOver) {
        ScrubResponse.Builder message = ScrubResponse.newBuilder()
                .setPartitions(report.partitions())
                .setPartitionsDone(report.partitionsDone())
                .setPartitionsNotCompared(report.partitionsNotCompared())
                .setRows(report.rows())
                .setBytes(report.bytes())
                .setDamagedRows(report.damagedRows())
                .setUnreadable(report.unreadable())
                .setDifferences(report.differences())
                .setMended(report.mended())
                .setUndecided(report.undecided())
                .setIsOver(isOver);
        for (ScrubReport.Finding finding :
                report.findings().subList(findingsSent, report.findings().size())) {
            message.addFindings(ScrubFinding.newBuilder()
                    .setPartition(finding.partition().number())
                    .setSentence(finding.sentence()));
        }
        return message.build();
    }
}
