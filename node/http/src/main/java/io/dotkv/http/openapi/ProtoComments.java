package io.dotkv.http.openapi;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorSet;
import com.google.protobuf.DescriptorProtos.SourceCodeInfo;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.GenericDescriptor;
import com.google.protobuf.Message;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** The comments of the protos, by the full name of what they describe. The build keeps them in a resource. */
final class ProtoComments {

    private static final String RESOURCE = "/io/dotkv/proto/descriptors.binpb";

    private final Map<String, String> byName = new HashMap<>();

    ProtoComments() {
        try (InputStream in = Objects.requireNonNull(ProtoComments.class.getResourceAsStream(RESOURCE), RESOURCE)) {
            for (FileDescriptorProto file : FileDescriptorSet.parseFrom(in).getFileList()) {
                for (SourceCodeInfo.Location location : file.getSourceCodeInfo().getLocationList()) {
                    if (location.hasLeadingComments()) {
                        byName.put(
                                nameAt(file, location.getPathList()),
                                location.getLeadingComments().strip().replaceAll("\\s*\n\\s*", " "));
                    }
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** A path has the number of a field and an index for each level. */
    private static String nameAt(FileDescriptorProto file, List<Integer> path) {
        StringBuilder name = new StringBuilder(file.getPackage());
        Message at = file;
        for (int level = 0; level + 1 < path.size(); level += 2) {
            FieldDescriptor list = at.getDescriptorForType().findFieldByNumber(path.get(level));
            if (!list.isRepeated() || !(at.getRepeatedField(list, path.get(level + 1)) instanceof Message inner)) {
                return "";
            }
            at = inner;
            FieldDescriptor own = at.getDescriptorForType().findFieldByName("name");
            name.append('.').append(own == null ? "" : at.getField(own));
        }
        return name.toString();
    }

    /** Empty if it has none. */
    String of(GenericDescriptor described) {
        return byName.getOrDefault(described.getFullName(), "");
    }
}
