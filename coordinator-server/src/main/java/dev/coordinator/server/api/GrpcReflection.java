package dev.coordinator.server.api;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.rpc.ErrorDetailsProto;
import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.protobuf.ProtoFileDescriptorSupplier;
import io.grpc.protobuf.services.ProtoReflectionService;
import io.grpc.protobuf.services.ProtoReflectionServiceV1;
import java.util.Objects;

/** The services of gRPC's reflection, with which tools such as grpcurl learn the API. */
final class GrpcReflection {

    private GrpcReflection() {}

    static BindableService v1() {
        return () -> withErrorDetails(ProtoReflectionServiceV1.newInstance().bindService());
    }

    /** The version v1alpha of the protocol, which most tools of other projects use. */
    @SuppressWarnings("deprecation")
    static BindableService v1Alpha() {
        return ProtoReflectionService.newInstance();
    }

    /**
     * Reflection knows only the files that the server's services import. The details of errors travel as {@code Any}, so
     * none imports them, and a tool would show them as Base64. This adds the import to one service, which is enough for
     * both versions of the protocol.
     */
    private static ServerServiceDefinition withErrorDetails(ServerServiceDefinition service) {
        ServiceDescriptor original = service.getServiceDescriptor();
        var ownSchema = (ProtoFileDescriptorSupplier) Objects.requireNonNull(original.getSchemaDescriptor());
        ProtoFileDescriptorSupplier schema =
                () -> fileThatImports(ownSchema.getFileDescriptor(), ErrorDetailsProto.getDescriptor());
        ServiceDescriptor.Builder descriptor =
                ServiceDescriptor.newBuilder(original.getName()).setSchemaDescriptor(schema);
        original.getMethods().forEach(descriptor::addMethod);
        ServerServiceDefinition.Builder definition = ServerServiceDefinition.builder(descriptor.build());
        service.getMethods().forEach(definition::addMethod);
        return definition.build();
    }

    private static FileDescriptor fileThatImports(FileDescriptor... imports) {
        FileDescriptorProto.Builder file = FileDescriptorProto.newBuilder().setName("coordinator/reflection.proto");
        for (FileDescriptor each : imports) {
            file.addDependency(each.getName());
        }
        try {
            return FileDescriptor.buildFrom(file.build(), imports);
        } catch (DescriptorValidationException e) {
            throw new IllegalStateException("a file of imports only is valid", e);
        }
    }
}
