package dev.coordinator.server.api.cluster;

import dev.coordinator.lease.ClusterTime;
import dev.coordinator.lease.LeaseStateMachine;
import dev.coordinator.lease.RulesVersion;
import dev.coordinator.lease.StateUsage;
import dev.coordinator.server.api.access.ApiSecurity;
import dev.coordinator.server.api.call.ApiException;
import dev.coordinator.server.api.call.ApiServerConfig;
import dev.coordinator.server.api.call.BlockingCalls;
import dev.coordinator.server.api.call.Caller;
import dev.coordinator.server.api.call.CallerNames;
import dev.coordinator.server.api.call.QueryExecutor;
import dev.coordinator.server.api.call.QueryExecutor.ReadConsistency;
import dev.coordinator.server.api.call.StateAccess;
import dev.coordinator.server.api.message.EnumProtoMapper;
import dev.coordinator.server.api.text.MemoryFindings;
import dev.coordinator.server.api.text.NodeFindings;
import dev.coordinator.server.api.text.OutboundFindings;
import dev.coordinator.server.api.text.UpgradeFindings;
import dev.coordinator.server.auth.AccessControl;
import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.cluster.RosterHistory;
import dev.coordinator.server.cluster.RosterHolder;
import dev.coordinator.server.config.Glob;
import dev.coordinator.server.config.ReloadedFiles;
import dev.coordinator.server.link.LinkMatrix;
import dev.coordinator.server.link.QuorumForecast;
import dev.coordinator.server.replication.ReplicatedLog.LogStatus;
import dev.coordinator.time.Time;
import dev.coordinator.v1.AccessRules;
import dev.coordinator.v1.ClusterServiceGrpc;
import dev.coordinator.v1.ConfiguredWebhooks;
import dev.coordinator.v1.Finding;
import dev.coordinator.v1.GetMetricsRequest;
import dev.coordinator.v1.GetMetricsResponse;
import dev.coordinator.v1.ListNodeChangesRequest;
import dev.coordinator.v1.ListNodeChangesResponse;
import dev.coordinator.v1.MemoryUse;
import dev.coordinator.v1.StatusRequest;
import dev.coordinator.v1.StatusResponse;
import io.grpc.ServerServiceDefinition;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** gRPC service for the status of this node and of the cluster as this node knows it. Works without a quorum. */
public final class ClusterEndpoint {

    /** Typical metrics have some tens of thousands of bytes, unless single pools have series of their own. */
    private static final int MAX_BYTES_OF_METRICS = 1 << 20;

    private final ApiServerConfig settings;
    private final ApiSecurity security;
    private final StateAccess state;
    private final ClusterContext nodes;
    private final NodeDrain nodeDrain;
    private final CallerNames callerNames;
    private final QueryExecutor queries;
    private final Time time;
    private final long startedNanos;

    public ClusterEndpoint(
            ApiServerConfig settings,
            ApiSecurity security,
            StateAccess state,
            ClusterContext nodes,
            NodeDrain nodeDrain,
            CallerNames callerNames,
            QueryExecutor queries,
            Time time) {
        this.time = time;
        this.startedNanos = time.nanoTime();
        this.security = security;
        this.settings = settings;
        this.state = state;
        this.nodes = nodes;
        this.nodeDrain = nodeDrain;
        this.callerNames = callerNames;
        this.queries = queries;
    }

    public ServerServiceDefinition bind(BlockingCalls calls) {
        return ServerServiceDefinition.builder(ClusterServiceGrpc.getServiceDescriptor())
                .addMethod(ClusterServiceGrpc.getStatusMethod(), calls.blocking(this::status))
                .addMethod(ClusterServiceGrpc.getListNodeChangesMethod(), calls.blocking(this::listNodeChanges))
                .addMethod(ClusterServiceGrpc.getGetMetricsMethod(), calls.blocking(this::getMetrics))
                .addMethod(
                        ClusterServiceGrpc.getListVerificationKeysMethod(),
                        calls.immediate(_ -> ClusterProtoMapper.toKeySet(state.signingContext())))
                .build();
    }

    /** @param missing patterns of required pools that no pool matches */
    private record Counts(
            int pools,
            int instances,
            long checkIns,
            ClusterTime time,
            int rules,
            StateUsage usage,
            List<Glob> missing) {
        static Counts withoutPools(int rules, StateUsage usage) {
            return new Counts(0, 0, 0, ClusterTime.ZERO, rules, usage, List.of());
        }

        static Counts of(LeaseStateMachine machine, List<Glob> required) {
            return new Counts(
                    machine.pools(),
                    machine.instances(),
                    machine.checkIns(),
                    machine.time(),
                    machine.rules().number(),
                    machine.usage(),
                    required.stream()
                            .filter(pattern -> !machine.hasPool(pattern.prefix(), pattern::matches))
                            .toList());
        }
    }

    private StatusResponse status(StatusRequest request) {
        Caller caller = Caller.current();
        boolean leads = state.status().get().role() == LogStatus.RaftRole.LEADER;
        List<Glob> required = settings.requiredPools().patterns().stream()
                .filter(pattern -> leads && caller.mayRead(pattern.toString()))
                .toList();
        Counts counts;
        try {
            counts = queries.read(ReadConsistency.STALE, machine -> Counts.of(machine, required))
                    .value();
        } catch (ApiException _) {
            counts = Counts.withoutPools(0, StateUsage.NONE);
        }
        StatusResponse.Builder response =
                response(counts, nodes.peerStatusTracker().lagByNode()).toBuilder();
        caller.rights().ifPresent(response::setCaller);
        return response.build();
    }

    private ListNodeChangesResponse listNodeChanges(ListNodeChangesRequest request) {
        RosterHistory rosterHistory = nodes.rosterHolder().history();
        return ListNodeChangesResponse.newBuilder()
                .addAllChanges(ClusterProtoMapper.changesToProto(rosterHistory.history()))
                .setRosterVersion(rosterHistory.roster().version())
                .setNodeId(settings.self().value())
                .build();
    }

    private GetMetricsResponse getMetrics(GetMetricsRequest request) {
        String all = BlockingCalls.awaitCallback(nodes.self()::metrics);
        TruncatedMetrics families = TruncatedMetrics.truncate(all, MAX_BYTES_OF_METRICS);
        return GetMetricsResponse.newBuilder()
                .setNodeId(settings.self().value())
                .setText(families.text())
                .addAllLeftOut(families.leftOut())
                .build();
    }

    /** The status without anything about pools, and without a request to the other nodes. */
    public StatusResponse ownStatus(int rules, StateUsage usage) {
        return response(Counts.withoutPools(rules, usage), Map.of());
    }

    private StatusResponse response(Counts counts, Map<NodeId, Long> behind) {
        LinkMatrix links = nodes.peerStatusTracker().links();
        LogStatus log = state.status().get();
        StatusResponse.Builder response = StatusResponse.newBuilder()
                .setClusterId(settings.clusterId())
                .setClusterName(nodes.clusterName())
                .setNodeId(settings.self().value())
                .setRole(EnumProtoMapper.nodeRole(log.role()))
                .setTerm(log.term())
                .setLeaderId(log.leader().map(NodeId::value).orElse(""))
                .setAppliedIndex(log.appliedIndex())
                .setCommittedIndex(log.committedIndex())
                .setLastLogIndex(log.lastLogIndex())
                .setClusterTimeMs(counts.time().millis())
                .setPools(counts.pools())
                .setInstances(counts.instances())
                .setCheckInsApplied(counts.checkIns())
                .setVersion(settings.version())
                .setUptimeMs(TimeUnit.NANOSECONDS.toMillis(time.nanoTime() - startedNanos))
                .setWallTimeMs(time.millis())
                .setDraining(nodeDrain.isDraining())
                .setSessions(nodeDrain.sessions())
                .setDiskFreeBytes(nodes.self().disk().freeBytes())
                .setDiskTotalBytes(nodes.self().disk().totalBytes())
                .setLogWrites(ClusterProtoMapper.toProto(nodes.self().logWrites()))
                .setWaitingToBeAdded(nodes.self().isAwaitingJoin())
                .setMemory(memory(counts.usage()))
                .setRulesVersion(counts.rules())
                .setNewestRulesVersion(RulesVersion.latestNumber());
        response.addAllCertificates(
                ClusterProtoMapper.certificatesToProto(nodes.self().certificates()));
        nodes.backups().last().get().ifPresent(response::setLastBackup);
        security.access().ifPresent(rules -> response.setAccess(access(rules)));
        response.addAllNodes(ClusterProtoMapper.toProto(nodes, links, behind))
                .setRosterVersion(nodes.rosterHolder().version());
        response.addAllLinks(ClusterProtoMapper.toProto(links));
        QuorumForecast.weakestPoint(links)
                .ifPresent(critical -> critical.forEach(node -> response.addCriticalNodeIds(node.value())));
        if (log.leader().isEmpty()) {
            RosterHolder roster = nodes.rosterHolder();
            roster.configuredElsewhere(settings.self())
                    .flatMap(configured -> roster.current()
                            .member(settings.self())
                            .map(known -> NodeFindings.moved(response, known, configured)))
                    .ifPresent(response::addFindings);
        }
        nodes.self().certificates().stream()
                .flatMap(certificate -> certificate.distrust().stream())
                .forEach(why -> response.addFindings(NodeFindings.distrusted(response.getNodeId(), why)));
        counts.missing().forEach(pattern -> response.addFindings(NodeFindings.missingPool(pattern)));
        long largestHeap = Collections.max(NodeReporter.heaps(settings.self(), nodes.self(), nodes.peerStatusTracker())
                .values());
        List<Finding> own = new ArrayList<>(NodeFindings.of(response, log.stalled()));
        own.addAll(MemoryFindings.of(response, largestHeap));
        nodes.upgrade()
                .plan()
                .filter(plan -> plan.activeRules() == counts.rules())
                .ifPresent(plan -> {
                    response.setUpgrade(UpgradeFindings.status(plan, response.getWallTimeMs()));
                    // A leader of the older release doesn't know of the upgrade.
                    if (log.role() == LogStatus.RaftRole.LEADER
                            || log.leader().filter(plan.older()::contains).isPresent()) {
                        own.add(UpgradeFindings.of(plan, response.getWallTimeMs()));
                    }
                });
        own.sort(Comparator.comparing(Finding::getSeverity).reversed());
        return response.addAllFindings(own)
                .setWebhooks(ConfiguredWebhooks.newBuilder()
                        .addAllNames(nodes.webhooks().get().stream()
                                .map(each -> each.webhook().value())
                                .toList()))
                .addAllFindings(OutboundFindings.of(
                        response.getNodeId(), nodes.webhooks().get(), security.access()))
                .build();
    }

    private MemoryUse memory(StateUsage usage) {
        ClusterContext.LocalNode.HeapSpace heap = nodes.self().heap();
        MemoryUse.Builder memory = MemoryUse.newBuilder();
        if (MemoryFindings.isNearlyFull(usage)) {
            callerNames
                    .nameOf(
                            usage.largestAccount(),
                            security.access()
                                    .map(AccessControl::listedPrincipals)
                                    .orElse(Set.of()))
                    .ifPresent(name -> memory.setLargestCaller(name).setLargestShareBytes(usage.largestAccountBytes()));
        }
        return memory.setStateBytes(usage.totalBytes())
                .setNeededStateBytes(usage.neededBytes())
                .setBudgetBytes(usage.budget().bytes())
                .setHeapMaxBytes(heap.maxBytes())
                .setHeapRetainedBytes(heap.retainedBytes())
                .build();
    }

    private static AccessRules access(AccessControl control) {
        ReloadedFiles.ReloadStatus status = control.status();
        AccessControl.RulesInForce inForce = control.inForce();
        AccessRules.Builder rules = AccessRules.newBuilder()
                .setLoadedMs(status.loaded().toEpochMilli())
                .setDigest(inForce.digest())
                .setExpectsBackups(control.expectsBackups())
                .setSetupRevision(inForce.revision());
        status.failure()
                .ifPresent(failure ->
                        rules.setReloadFailedMs(failure.at().toEpochMilli()).setReloadFailure(failure.why()));
        return rules.build();
    }

    /**
     * Metrics in Prometheus text format, truncated to a size. Leaves out whole metric families: a reader could not tell
     * half a family from a complete one.
     *
     * @param text the remaining families, in their order
     * @param leftOut names of the missing families, the largest first
     */
    record TruncatedMetrics(String text, List<String> leftOut) {

        TruncatedMetrics {
            leftOut = List.copyOf(leftOut);
        }

        /**
         * Removes the largest families until the rest fits. These have a series for each pool, say; the totals remain.
         */
        static TruncatedMetrics truncate(String text, int maxBytes) {
            List<Family> families = new ArrayList<>(families(text));
            List<Family> bySize = families.stream()
                    .sorted(Comparator.comparingInt(Family::bytes).reversed())
                    .toList();
            List<String> leftOut = new ArrayList<>();
            int left = families.stream().mapToInt(Family::bytes).sum();
            for (Family largest : bySize) {
                if (left <= maxBytes) {
                    break;
                }
                left -= largest.bytes();
                families.remove(largest);
                leftOut.add(largest.name());
            }
            StringBuilder rest = new StringBuilder();
            families.forEach(family -> rest.append(family.text()));
            return new TruncatedMetrics(rest.toString(), leftOut);
        }

        /**
         * Splits the text into families. Each begins with comments, {@code # HELP name …} or {@code # TYPE name …},
         * before its samples.
         */
        private static List<Family> families(String text) {
            List<Family> families = new ArrayList<>();
            boolean inComments = false;
            int begin = 0;
            for (int line = 0; line < text.length(); ) {
                int end = text.indexOf('\n', line) + 1;
                int next = end == 0 ? text.length() : end;
                boolean isComment = text.charAt(line) == '#';
                if (isComment && !inComments && line > begin) {
                    families.add(Family.of(text.substring(begin, line)));
                    begin = line;
                }
                inComments = isComment;
                line = next;
            }
            if (begin < text.length()) {
                families.add(Family.of(text.substring(begin)));
            }
            return families;
        }

        private record Family(String name, String text, int bytes) {

            static Family of(String text) {
                String[] words = text.split("[ \n{]", 4);
                String name = words[0].equals("#") && words.length > 2 ? words[2] : words[0];
                return new Family(name, text, text.getBytes(StandardCharsets.UTF_8).length);
            }
        }
    }
}
