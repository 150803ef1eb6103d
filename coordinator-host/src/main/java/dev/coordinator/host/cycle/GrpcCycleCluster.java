package dev.coordinator.host.cycle;

import dev.coordinator.gateway.http.CallerHeaders;
import dev.coordinator.v1.CheckInRequest;
import dev.coordinator.v1.CheckInResponse;
import dev.coordinator.v1.GetOwnInstanceRequest;
import dev.coordinator.v1.GetOwnInstanceResponse;
import dev.coordinator.v1.GetPoolRequest;
import dev.coordinator.v1.Instance;
import dev.coordinator.v1.LeaseServiceGrpc;
import dev.coordinator.v1.ListInstancesRequest;
import dev.coordinator.v1.ListInstancesResponse;
import dev.coordinator.v1.Pool;
import dev.coordinator.v1.PoolServiceGrpc;
import io.grpc.CallOptions;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Calls to the cluster's public API. */
record GrpcCycleCluster(NodeCalls node) implements CycleCluster {

    /** Leaves time to try another node within one request of a program. */
    private static final long CALL_MILLIS = 2_000;

    private static final int PAGE_SIZE = 1_000;
    private static final int MAX_PAGES = 100;

    @Override
    public CheckInResponse checkIn(String token, CheckInRequest request) {
        return require(token, LeaseServiceGrpc.getCheckInMethod(), request);
    }

    @Override
    public Optional<Pool> pool(String token, String pool) {
        GetPoolRequest request = GetPoolRequest.newBuilder().setPool(pool).build();
        return find(token, PoolServiceGrpc.getGetPoolMethod(), request).map(response -> response.getPool());
    }

    @Override
    public List<Instance> instances(String token, String pool) {
        List<Instance> all = new ArrayList<>();
        ListInstancesRequest.Builder request =
                ListInstancesRequest.newBuilder().setPool(pool).setPageSize(PAGE_SIZE);
        for (int pages = 0; pages < MAX_PAGES; pages++) {
            ListInstancesResponse page = find(token, PoolServiceGrpc.getListInstancesMethod(), request.build())
                    .orElse(ListInstancesResponse.getDefaultInstance());
            all.addAll(page.getInstancesList());
            if (page.getNextPageToken().isEmpty()) {
                break;
            }
            request.setPageToken(page.getNextPageToken());
        }
        return all;
    }

    @Override
    public CycleIdentity identify(String token) {
        GetOwnInstanceResponse own =
                require(token, PoolServiceGrpc.getGetOwnInstanceMethod(), GetOwnInstanceRequest.getDefaultInstance());
        return new CycleIdentity(own.getPool(), own.getInstanceId(), own.getInstanceId());
    }

    private <Q, R> Optional<R> find(String token, MethodDescriptor<Q, R> method, Q request) {
        try {
            return Optional.of(require(token, method, request));
        } catch (CycleException failure) {
            if (failure.getCause() instanceof StatusRuntimeException cause
                    && cause.getStatus().getCode() == Status.Code.NOT_FOUND) {
                return Optional.empty();
            }
            throw failure;
        }
    }

    private <Q, R> R require(String token, MethodDescriptor<Q, R> method, Q request) {
        Metadata headers = new Metadata();
        headers.put(CallerHeaders.AUTHORIZATION, "Bearer " + token);
        try {
            return node.call(channel -> ClientCalls.blockingUnaryCall(
                    ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(headers)),
                    method,
                    CallOptions.DEFAULT.withDeadlineAfter(CALL_MILLIS, TimeUnit.MILLISECONDS),
                    request));
        } catch (StatusRuntimeException failure) {
            throw CycleException.of(failure);
        }
    }
}
