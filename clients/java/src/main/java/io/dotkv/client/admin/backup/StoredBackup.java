package io.dotkv.client.admin.backup;

import com.google.common.primitives.UnsignedLong;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.Timestamp;
import com.google.protobuf.util.Timestamps;
import io.dotkv.client.internal.Times;
import io.dotkv.proto.backup.v1.BackupManifest;
import io.dotkv.proto.backup.v1.DescribeSourceResponse;
import io.dotkv.proto.backup.v1.PartitionManifest;
import java.time.Instant;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A complete backup with its whole manifest, which can be large. */
record StoredBackup(int number, BackupManifest manifest) {
    Backup summary() {
        DescribeSourceResponse source = manifest.getSource();
        return new Backup(
                number,
                manifest.getId(),
                Optional.of(manifest.getParentId()).filter(id -> !id.isEmpty()),
                new Backup.Source(source.getClusterId(), source.getPartitions(), source.getTokenBound()),
                Times.instant(manifest.getStarted()),
                Times.instant(manifest.getFinished()),
                sizeOf(manifest.getPartitionsList()),
                manifest.hasPolicy());
    }

    Optional<Instant> instant() {
        return manifest.hasInstant() ? Optional.of(Times.instant(manifest.getInstant())) : Optional.empty();
    }

    List<BackupPartition> partitions() {
        return manifest.getPartitionsList().stream()
                .map(each -> new BackupPartition(
                        each.getSnapshot().getNode(),
                        Times.instant(each.getSnapshot().getTime()),
                        sizeOf(List.of(each))))
                .toList();
    }

    private static BackupSize sizeOf(List<PartitionManifest> partitions) {
        return new BackupSize(
                partitions.stream().mapToLong(PartitionManifest::getRows).sum(),
                partitions.stream().mapToLong(PartitionManifest::getStored).sum(),
                partitions.stream().mapToLong(PartitionManifest::getDeleted).sum(),
                partitions.stream().mapToLong(PartitionManifest::getSizeBytes).sum());
    }

    Map<String, Object> tree() {
        return fieldsOf(manifest);
    }

    /** Also those that are 0 or empty. */
    private static Map<String, Object> fieldsOf(Message message) {
        Map<String, Object> fields = new LinkedHashMap<>();
        for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
            if (!field.hasPresence() || message.hasField(field)) {
                fields.put(field.getJsonName(), valueOf(field, message.getField(field)));
            }
        }
        return Collections.unmodifiableMap(fields);
    }

    private static Object valueOf(FieldDescriptor field, Object value) {
        if (value instanceof List<?> items) {
            return items.stream().map(item -> valueOf(field, item)).toList();
        } else if (value instanceof Timestamp time) {
            return Timestamps.toString(time);
        } else if (value instanceof Message message) {
            return fieldsOf(message);
        } else if (value instanceof EnumValueDescriptor constant) {
            return constant.getName();
        } else if (field.getType() == FieldDescriptor.Type.UINT32) {
            return Integer.toUnsignedLong((Integer) value);
        } else if (field.getType() == FieldDescriptor.Type.UINT64) {
            return UnsignedLong.fromLongBits((Long) value).bigIntegerValue();
        }
        return value;
    }
}
