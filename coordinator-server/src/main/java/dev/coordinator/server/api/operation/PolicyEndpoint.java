package dev.coordinator.server.api.operation;

import com.google.protobuf.Message;
import dev.coordinator.common.text.SiteName;
import dev.coordinator.lease.ClusterPolicy;
import dev.coordinator.lease.ClusterTime;
import dev.coordinator.lease.Command;
import dev.coordinator.lease.CommandResult;
import dev.coordinator.lease.PolicyChange;
import dev.coordinator.server.api.call.CallExecutors;
import dev.coordinator.server.api.call.Caller;
import dev.coordinator.server.api.call.CommandDispatcher;
import dev.coordinator.server.api.call.FieldViolations;
import dev.coordinator.server.api.call.FieldViolations.Validated;
import dev.coordinator.server.api.call.QueryExecutor;
import dev.coordinator.server.api.call.ReplicationErrors.RetryAdvice;
import dev.coordinator.server.api.call.RequestedBy;
import dev.coordinator.server.api.call.Responder;
import dev.coordinator.server.api.message.PoolProtoMapper;
import dev.coordinator.server.replication.CommandSubmitter.CommandCallback;
import dev.coordinator.server.replication.CommandSubmitter.CommandFailure;
import dev.coordinator.server.replication.Urgency;
import dev.coordinator.v1.CapLeaseTtlRequest;
import dev.coordinator.v1.CapLeaseTtlResponse;
import dev.coordinator.v1.ClearSitePreferencesRequest;
import dev.coordinator.v1.ClearSitePreferencesResponse;
import dev.coordinator.v1.GetPolicyRequest;
import dev.coordinator.v1.GetPolicyResponse;
import dev.coordinator.v1.PolicyServiceGrpc;
import dev.coordinator.v1.PreferSiteRequest;
import dev.coordinator.v1.PreferSiteResponse;
import dev.coordinator.v1.SitePreference;
import io.grpc.stub.StreamObserver;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/** gRPC service for the policy of the cluster: the preferred sites and the cap of the TTL. */
public final class PolicyEndpoint extends PolicyServiceGrpc.PolicyServiceImplBase {

    private final QueryExecutor queries;
    private final CommandDispatcher commands;
    private final CallExecutors executors;

    public PolicyEndpoint(QueryExecutor queries, CommandDispatcher commands, CallExecutors executors) {
        this.queries = queries;
        this.commands = commands;
        this.executors = executors;
    }

    /** Result of a read. */
    private record PolicyAt(ClusterPolicy policy, ClusterTime time) {}

    @Override
    public void getPolicy(GetPolicyRequest request, StreamObserver<GetPolicyResponse> observer) {
        queries.read(
                QueryExecutor.ReadConsistency.LINEARIZABLE,
                machine -> new PolicyAt(machine.policy(), machine.time()),
                Responder.to(observer, executors),
                PolicyEndpoint::response);
    }

    private static GetPolicyResponse response(long logIndex, PolicyAt read) {
        GetPolicyResponse.Builder response = GetPolicyResponse.newBuilder()
                .setMaxLeaseTtlMs(read.policy().ttlCap().millis())
                .setRestoreWaitMs(read.policy().ttlCap().restoreWaitMillis(read.time()))
                .setLogIndex(logIndex);
        read.policy()
                .sitePreferences()
                .forEach(preference -> response.addSitePreferences(SitePreference.newBuilder()
                        .setPrefix(preference.prefix())
                        .setSite(preference.site())
                        .setActor(preference.requester().name())
                        .setComment(preference.requester().comment())
                        .setSince(PoolProtoMapper.timestamp(preference.sinceWallMillis()))));
        return response.build();
    }

    @Override
    public void preferSite(PreferSiteRequest request, StreamObserver<PreferSiteResponse> observer) {
        FieldViolations violations = new FieldViolations();
        violations.require(SiteName.isValid(request.getSite()), "site", SiteName.RULE, request.getSite());
        violations.requirePrefix(request.getPrefix());
        commands.submit(
                toCommand(
                        request, violations, () -> new PolicyChange.PreferSite(request.getPrefix(), request.getSite())),
                RetryAdvice.SAME_REQUEST,
                Responder.to(observer, executors),
                CommandResult.BarrierPassed.class,
                (logIndex, passed) ->
                        PreferSiteResponse.newBuilder().setLogIndex(logIndex).build());
    }

    @Override
    public void clearSitePreferences(
            ClearSitePreferencesRequest request, StreamObserver<ClearSitePreferencesResponse> observer) {
        FieldViolations violations = new FieldViolations();
        violations.requirePrefix(request.getPrefix());
        commands.submit(
                toCommand(request, violations, () -> new PolicyChange.ClearSitePreferences(request.getPrefix())),
                RetryAdvice.SAME_REQUEST,
                Responder.to(observer, executors),
                CommandResult.BarrierPassed.class,
                (logIndex, passed) -> ClearSitePreferencesResponse.newBuilder()
                        .setLogIndex(logIndex)
                        .build());
    }

    /** Needs two log entries: see {@link PolicyChange.ConfirmTtlCap}. */
    @Override
    public void capLeaseTtl(CapLeaseTtlRequest request, StreamObserver<CapLeaseTtlResponse> observer) {
        Responder<CapLeaseTtlResponse> responder = Responder.to(observer, executors);
        Caller caller = Caller.current();
        long millis = request.getMaxLeaseTtlMs();
        FieldViolations violations = new FieldViolations();
        violations.requireUnsigned("max_lease_ttl_ms", millis);
        LongConsumer respond = logIndex -> responder.send(
                () -> CapLeaseTtlResponse.newBuilder().setLogIndex(logIndex).build());
        toCommand(request, violations, () -> new PolicyChange.CapTtl(millis)).ifValid(responder, cap -> {
            Command confirm = new Command.ChangePolicy(new PolicyChange.ConfirmTtlCap(millis), cap.requester());
            submit(caller, cap, responder, committedAt -> submit(caller, confirm, responder, respond));
        });
    }

    /** Passes the log index to {@code next}, or responds with the error. */
    private void submit(Caller caller, Command command, Responder<?> responder, LongConsumer next) {
        commands.submit(caller, command, Urgency.NOW, new CommandCallback() {
            @Override
            public void completed(long logIndex, CommandResult result) {
                if (result instanceof CommandResult.BarrierPassed) {
                    next.accept(logIndex);
                } else {
                    responder.fail(commands.rejectionError(result));
                }
            }

            @Override
            public void failed(CommandFailure failure) {
                responder.fail(commands.replicationError(failure, RetryAdvice.SAME_REQUEST));
            }
        });
    }

    private static Validated<Command.ChangePolicy> toCommand(
            Message request, FieldViolations violations, Supplier<PolicyChange> change) {
        RequestedBy requester = RequestedBy.of(request);
        requester.validate(violations);
        return violations.validated(() -> new Command.ChangePolicy(change.get(), requester.toRequester()));
    }
}
