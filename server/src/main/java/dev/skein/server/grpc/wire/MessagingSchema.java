package dev.skein.server.grpc.wire;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.rpc.ErrorInfo;
import dev.skein.proto.client.v1.SubscribeRequest;
import io.grpc.protobuf.ProtoFileDescriptorSupplier;
import java.util.stream.Stream;

/**
 * What reflection shows of the Messaging service: its file, with an import of {@code google.rpc.ErrorInfo} added so
 * that tools such as grpcurl can print a refusal's reason. The source file lacks that import, because every user who
 * generates a stub would need Google's API definitions for it.
 */
public final class MessagingSchema implements ProtoFileDescriptorSupplier {

    private static final FileDescriptor FILE = withImport(
            SubscribeRequest.getDescriptor().getFile(),
            ErrorInfo.getDescriptor().getFile());

    @Override
    public FileDescriptor getFileDescriptor() {
        return FILE;
    }

    private static FileDescriptor withImport(FileDescriptor file, FileDescriptor imported) {
        FileDescriptorProto extended =
                file.toProto().toBuilder().addDependency(imported.getName()).build();
        FileDescriptor[] imports = Stream.concat(file.getDependencies().stream(), Stream.of(imported))
                .toArray(FileDescriptor[]::new);
        try {
            return FileDescriptor.buildFrom(extended, imports);
        } catch (DescriptorValidationException invalid) {
            throw new IllegalStateException("cannot add an import to " + file.getName(), invalid);
        }
    }
}
