package dev.coordinator.server.api;

import dev.coordinator.gateway.http.RawMarshaller;
import dev.coordinator.v1.BackupServiceGrpc;
import dev.coordinator.v1.CheckpointServiceGrpc;
import dev.coordinator.v1.ClusterOperationsServiceGrpc;
import dev.coordinator.v1.ClusterServiceGrpc;
import dev.coordinator.v1.ClusterUpgradeServiceGrpc;
import dev.coordinator.v1.EventServiceGrpc;
import dev.coordinator.v1.JobServiceGrpc;
import dev.coordinator.v1.LeaseServiceGrpc;
import dev.coordinator.v1.MoveServiceGrpc;
import dev.coordinator.v1.OverviewServiceGrpc;
import dev.coordinator.v1.PolicyServiceGrpc;
import dev.coordinator.v1.PoolOperationsServiceGrpc;
import dev.coordinator.v1.PoolServiceGrpc;
import dev.coordinator.v1.SetupServiceGrpc;
import io.grpc.MethodDescriptor;
import java.util.List;
import java.util.stream.Stream;

/** All methods of the API, with raw bytes as messages, so that tests can send invalid ones. */
final class EveryMethod {

    private EveryMethod() {}

    static List<MethodDescriptor<byte[], byte[]>> ofBytes() {
        return Stream.of(
                        LeaseServiceGrpc.getServiceDescriptor(),
                        PoolServiceGrpc.getServiceDescriptor(),
                        PoolOperationsServiceGrpc.getServiceDescriptor(),
                        CheckpointServiceGrpc.getServiceDescriptor(),
                        MoveServiceGrpc.getServiceDescriptor(),
                        PolicyServiceGrpc.getServiceDescriptor(),
                        JobServiceGrpc.getServiceDescriptor(),
                        OverviewServiceGrpc.getServiceDescriptor(),
                        EventServiceGrpc.getServiceDescriptor(),
                        ClusterServiceGrpc.getServiceDescriptor(),
                        ClusterOperationsServiceGrpc.getServiceDescriptor(),
                        ClusterUpgradeServiceGrpc.getServiceDescriptor(),
                        BackupServiceGrpc.getServiceDescriptor(),
                        SetupServiceGrpc.getServiceDescriptor())
                .flatMap(service -> service.getMethods().stream())
                .<MethodDescriptor<byte[], byte[]>>map(
                        method -> MethodDescriptor.newBuilder(RawMarshaller.INSTANCE, RawMarshaller.INSTANCE)
                                .setType(method.getType())
                                .setFullMethodName(method.getFullMethodName())
                                .build())
                .toList();
    }
}
