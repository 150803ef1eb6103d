package dev.coordinator.server.api.operation;

import dev.coordinator.common.text.SiteName;
import dev.coordinator.lease.ClusterPolicy;
import dev.coordinator.lease.ClusterTime;
import dev.coordinator.lease.Command;
import dev.coordinator.lease.CommandResult;
import dev.coordinator.lease.PolicyChange;
import dev.coordinator.lease.Requester;
import dev.coordinator.server.api.call.BlockingCalls;
import dev.coordinator.server.api.call.CommandDispatcher;
import dev.coordinator.server.api.call.FieldViolations;
import dev.coordinator.server.api.call.Indexed;
import dev.coordinator.server.api.call.QueryExecutor;
import dev.coordinator.server.api.call.QueryExecutor.ReadConsistency;
import dev.coordinator.server.api.call.ReplicationErrors.RetryAdvice;
import dev.coordinator.server.api.call.RequestedBy;
import dev.coordinator.server.api.message.PoolProtoMapper;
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
import io.grpc.ServerServiceDefinition;

/** gRPC service for the policy of the cluster: the preferred sites and the cap of the TTL. */
public record PolicyEndpoint(QueryExecutor queries, CommandDispatcher commands) {

    public ServerServiceDefinition bind(BlockingCalls calls) {
        return ServerServiceDefinition.builder(PolicyServiceGrpc.getServiceDescriptor())
                .addMethod(PolicyServiceGrpc.getGetPolicyMethod(), calls.blocking(this::getPolicy))
                .addMethod(PolicyServiceGrpc.getPreferSiteMethod(), calls.blocking(this::preferSite))
                .addMethod(
                        PolicyServiceGrpc.getClearSitePreferencesMethod(), calls.blocking(this::clearSitePreferences))
                .addMethod(PolicyServiceGrpc.getCapLeaseTtlMethod(), calls.blocking(this::capLeaseTtl))
                .build();
    }

    private record PolicyAt(ClusterPolicy policy, ClusterTime time) {}

    private GetPolicyResponse getPolicy(GetPolicyRequest request) {
        Indexed<PolicyAt> read =
                queries.read(ReadConsistency.LINEARIZABLE, machine -> new PolicyAt(machine.policy(), machine.time()));
        ClusterPolicy policy = read.value().policy();
        GetPolicyResponse.Builder response = GetPolicyResponse.newBuilder()
                .setMaxLeaseTtlMs(policy.ttlCap().millis())
                .setRestoreWaitMs(policy.ttlCap().restoreWaitMillis(read.value().time()))
                .setLogIndex(read.logIndex());
        for (var preference : policy.sitePreferences()) {
            response.addSitePreferences(SitePreference.newBuilder()
                    .setPrefix(preference.prefix())
                    .setSite(preference.site())
                    .setActor(preference.requester().name())
                    .setComment(preference.requester().comment())
                    .setSince(PoolProtoMapper.timestamp(preference.sinceWallMillis())));
        }
        return response.build();
    }

    private PreferSiteResponse preferSite(PreferSiteRequest request) {
        FieldViolations violations = new FieldViolations();
        violations.require(SiteName.isValid(request.getSite()), "site", SiteName.RULE, request.getSite());
        violations.requirePrefix(request.getPrefix());
        Requester requester = RequestedBy.parseLast(request, violations);

        long logIndex = change(new PolicyChange.PreferSite(request.getPrefix(), request.getSite()), requester);
        return PreferSiteResponse.newBuilder().setLogIndex(logIndex).build();
    }

    private ClearSitePreferencesResponse clearSitePreferences(ClearSitePreferencesRequest request) {
        FieldViolations violations = new FieldViolations();
        violations.requirePrefix(request.getPrefix());
        Requester requester = RequestedBy.parseLast(request, violations);

        long logIndex = change(new PolicyChange.ClearSitePreferences(request.getPrefix()), requester);
        return ClearSitePreferencesResponse.newBuilder().setLogIndex(logIndex).build();
    }

    /** Needs two log entries: see {@link PolicyChange.ConfirmTtlCap}. */
    private CapLeaseTtlResponse capLeaseTtl(CapLeaseTtlRequest request) {
        long millis = request.getMaxLeaseTtlMs();
        FieldViolations violations = new FieldViolations();
        violations.requireUnsigned("max_lease_ttl_ms", millis);
        Requester requester = RequestedBy.parseLast(request, violations);

        change(new PolicyChange.CapTtl(millis), requester);
        long logIndex = change(new PolicyChange.ConfirmTtlCap(millis), requester);
        return CapLeaseTtlResponse.newBuilder().setLogIndex(logIndex).build();
    }

    /** Returns the index of its log entry. */
    private long change(PolicyChange change, Requester requester) {
        Command command = new Command.ChangePolicy(change, requester);
        return commands.execute(command, RetryAdvice.SAME_REQUEST, CommandResult.BarrierPassed.class)
                .logIndex();
    }
}
