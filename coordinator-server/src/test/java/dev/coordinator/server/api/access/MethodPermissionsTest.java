package dev.coordinator.server.api.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import dev.coordinator.v1.BackupProto;
import dev.coordinator.v1.ClusterProto;
import dev.coordinator.v1.EventProto;
import dev.coordinator.v1.JobProto;
import dev.coordinator.v1.LeaseProto;
import dev.coordinator.v1.MoveProto;
import dev.coordinator.v1.OperationProto;
import dev.coordinator.v1.OverviewProto;
import dev.coordinator.v1.PoolProto;
import io.grpc.MethodDescriptor.Marshaller;
import java.io.InputStream;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks that every method of the API has an explicit permission. */
final class MethodPermissionsTest {

    private static final List<FileDescriptor> API = List.of(
            LeaseProto.getDescriptor(),
            PoolProto.getDescriptor(),
            OperationProto.getDescriptor(),
            MoveProto.getDescriptor(),
            JobProto.getDescriptor(),
            OverviewProto.getDescriptor(),
            EventProto.getDescriptor(),
            ClusterProto.getDescriptor(),
            BackupProto.getDescriptor());

    private final MethodPermissions methodPermissions = new MethodPermissions();

    @Test
    void everyMethodExceptPublicKeysRequiresAPermission() {
        assertThat(calls().filter(call -> MethodPermissions.isPublic(method(call))))
                .extracting(MethodDescriptor::getName)
                .containsExactly("ListVerificationKeys");
        assertThat(calls().filter(call -> !MethodPermissions.isPublic(method(call))))
                .hasSizeGreaterThan(30)
                .allSatisfy(call -> assertThatCode(() -> methodPermissions.permissionFor(method(call)))
                        .as(call.getFullName())
                        .doesNotThrowAnyException());
    }

    @Test
    void methodWithoutAPermissionIsNotServed() {
        assertThatIllegalStateException()
                .isThrownBy(() -> methodPermissions.permissionFor(method("coordinator.v1.PoolService/Forget")))
                .withMessageContaining("coordinator.v1.PoolService/Forget");
    }

    private static Stream<MethodDescriptor> calls() {
        return API.stream()
                .flatMap(file -> file.getServices().stream())
                .flatMap(service -> service.getMethods().stream());
    }

    private static io.grpc.MethodDescriptor<?, ?> method(MethodDescriptor call) {
        return method(call.getService().getFullName() + "/" + call.getName());
    }

    private static io.grpc.MethodDescriptor<?, ?> method(String name) {
        return io.grpc.MethodDescriptor.newBuilder(new UnusedMarshaller(), new UnusedMarshaller())
                .setType(io.grpc.MethodDescriptor.MethodType.UNARY)
                .setFullMethodName(name)
                .build();
    }

    private static final class UnusedMarshaller implements Marshaller<Object> {
        @Override
        public InputStream stream(Object value) {
            return InputStream.nullInputStream();
        }

        @Override
        public Object parse(InputStream stream) {
            return this;
        }
    }
}
