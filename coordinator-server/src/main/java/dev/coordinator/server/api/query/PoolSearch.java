package dev.coordinator.server.api.query;

import dev.coordinator.lease.Change;
import dev.coordinator.lease.PoolName;
import dev.coordinator.lease.PoolView;
import dev.coordinator.lease.PoolView.InstanceView;
import dev.coordinator.server.api.call.FieldViolations;
import dev.coordinator.server.api.message.PoolProtoMapper;
import dev.coordinator.server.api.query.ResultPage.PageRequest;
import dev.coordinator.server.api.text.PoolFindings;
import dev.coordinator.server.config.RequiredPools;
import dev.coordinator.v1.ConditionCount;
import dev.coordinator.v1.Finding;
import dev.coordinator.v1.Instance;
import dev.coordinator.v1.PoolCondition;
import dev.coordinator.v1.PoolOrder;
import dev.coordinator.v1.SearchPoolsRequest;
import dev.coordinator.v1.Severity;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** Search among all pools: counts them by condition, and keeps one page of them. */
public final class PoolSearch implements PoolScanner.PoolVisitor {

    public static final int MAX_QUERY = 253;
    private static final int MAX_PAGE = 100;
    private static final int DEFAULT_PAGE = 50;
    private static final int MAX_LABELED = 10;

    /** As the API defines it for {@code Finding.rank}. */
    private static final int RANK_WITHOUT_FINDINGS = 100;

    private static final Map<String, PoolCondition> BY_CHECK = Map.of(
            "primary", PoolCondition.POOL_CONDITION_NO_PRIMARY,
            "renewal", PoolCondition.POOL_CONDITION_OVERDUE,
            "successor", PoolCondition.POOL_CONDITION_NO_SUCCESSOR,
            "pause", PoolCondition.POOL_CONDITION_PAUSED,
            "flapping", PoolCondition.POOL_CONDITION_FLAPPING,
            "keeps-failing", PoolCondition.POOL_CONDITION_KEEPS_FAILING,
            "idle", PoolCondition.POOL_CONDITION_IDLE);

    private final SearchPoolsRequest request;
    private final String query;
    private final LabelFilter label;
    private final int size;
    private final Optional<SortKey> after;
    private final Comparator<SortKey> order;
    private final RequiredPools required;
    private final long wallMillis;
    private final int[] counts = new int[PoolCondition.values().length];
    private final NavigableMap<SortKey, PoolView> page;
    private final Map<PoolName, List<InstanceView>> labeled = new HashMap<>();
    private boolean hasMore;

    private record SortKey(long key, String name) {

        static SortKey parse(String text) {
            int space = text.indexOf(' ');
            return new SortKey(Long.parseLong(text.substring(0, Math.max(0, space))), text.substring(space + 1));
        }
    }

    private PoolSearch(SearchPoolsRequest request, Optional<SortKey> after, RequiredPools required, long wallMillis) {
        this.wallMillis = wallMillis;
        this.request = request;
        this.query = request.getQuery().toLowerCase(Locale.ROOT);
        this.label = LabelFilter.parse(request.getLabel());
        this.size = request.getPageSize() == 0 ? DEFAULT_PAGE : request.getPageSize();
        this.after = after;
        this.required = required;
        Comparator<SortKey> ascending =
                Comparator.comparingLong(SortKey::key).thenComparing(SortKey::name, NaturalOrder::compare);
        this.order = request.getReversed() ? ascending.reversed() : ascending;
        this.page = new TreeMap<>(order);
    }

    static PoolSearch parse(
            SearchPoolsRequest request, RequiredPools required, long wallMillis, FieldViolations violations) {
        violations.requireText("query", request.getQuery(), MAX_QUERY);
        violations.requireText("label", request.getLabel(), LabelFilter.MAX_CHARACTERS);
        violations.require(
                request.getCondition() != PoolCondition.UNRECOGNIZED,
                "condition",
                "a PoolCondition",
                request.getConditionValue());
        violations.require(
                request.getOrder() != PoolOrder.UNRECOGNIZED, "order", "a PoolOrder", request.getOrderValue());
        int size = request.getPageSize();
        violations.require(
                size >= 0 && size <= MAX_PAGE, "page_size", "1 to " + MAX_PAGE + ", or 0 for " + DEFAULT_PAGE, size);
        PageRequest<SortKey> page = PageRequest.parse(0, request.getPageToken(), SortKey::parse, violations);
        violations.throwIfAny();
        return new PoolSearch(request, page.after(), required, wallMillis);
    }

    @Override
    public boolean needsInstances() {
        return !label.key().isEmpty();
    }

    @Override
    public void visit(PoolView pool, List<InstanceView> instances) {
        if (!matchesQuery(pool) || (needsInstances() && instances.stream().noneMatch(label::matches))) {
            return;
        }
        Set<PoolCondition> conditions = EnumSet.of(PoolCondition.POOL_CONDITION_UNSPECIFIED);
        int rank = Integer.MAX_VALUE;
        for (Finding finding :
                PoolFindings.of(pool, required.contains(pool.name().value()), wallMillis)) {
            if (!finding.getTitle().isEmpty()) {
                rank = Math.min(rank, finding.getRank());
                addConditions(finding, conditions);
            }
        }
        if (rank == Integer.MAX_VALUE) {
            rank = RANK_WITHOUT_FINDINGS;
            conditions.add(PoolCondition.POOL_CONDITION_HEALTHY);
        }
        conditions.forEach(condition -> counts[condition.getNumber()]++);
        if (conditions.contains(request.getCondition())) {
            offer(new SortKey(key(pool, rank), pool.name().value()), pool, instances);
        }
    }

    private boolean matchesQuery(PoolView pool) {
        return query.isEmpty()
                || contains(pool.name().value())
                || pool.primary()
                        .filter(primary -> contains(primary.instance().value()))
                        .isPresent();
    }

    private boolean contains(String name) {
        return name.toLowerCase(Locale.ROOT).contains(query);
    }

    private static void addConditions(Finding finding, Set<PoolCondition> conditions) {
        PoolCondition condition = BY_CHECK.getOrDefault(finding.getCheck(), PoolCondition.POOL_CONDITION_ATTENTION);
        conditions.add(condition);
        if (condition != PoolCondition.POOL_CONDITION_IDLE) {
            conditions.add(PoolCondition.POOL_CONDITION_ATTENTION);
        }
        if (finding.getSeverity() == Severity.SEVERITY_PROBLEM) {
            conditions.add(PoolCondition.POOL_CONDITION_PROBLEM);
        }
    }

    private long key(PoolView pool, int rank) {
        return switch (request.getOrder()) {
            case POOL_ORDER_UNSPECIFIED, UNRECOGNIZED -> rank;
            case POOL_ORDER_NAME -> 0;
            case POOL_ORDER_LEASE -> pool.primary().isPresent() ? pool.leaseRemainingMillis() : Long.MAX_VALUE;
            case POOL_ORDER_CHANGE -> -pool.lastChange().map(Change::wallMillis).orElse(0L);
        };
    }

    private void offer(SortKey key, PoolView pool, List<InstanceView> instances) {
        if (after.isPresent() && order.compare(key, after.get()) <= 0) {
            return;
        }
        if (page.size() == size) {
            hasMore = true;
            if (order.compare(key, page.lastKey()) > 0) {
                return;
            }
            labeled.remove(page.pollLastEntry().getValue().name());
        }
        page.put(key, pool);
        if (needsInstances()) {
            labeled.put(
                    pool.name(),
                    instances.stream().filter(label::matches).limit(MAX_LABELED).toList());
        }
    }

    /** The instances of a pool of the page that have the label. */
    List<Instance> labeledInstances(PoolName pool) {
        return labeled.getOrDefault(pool, List.of()).stream()
                .map(view ->
                        PoolProtoMapper.instance(view).toBuilder().clearInfo().build())
                .toList();
    }

    List<PoolView> page() {
        return List.copyOf(page.values());
    }

    /** Empty after the last page. */
    String nextPageToken() {
        return hasMore
                ? PageRequest.tokenAfter(
                        page.lastKey().key() + " " + page.lastKey().name())
                : "";
    }

    List<ConditionCount> counts() {
        return EnumSet.complementOf(EnumSet.of(PoolCondition.UNRECOGNIZED)).stream()
                .map(condition -> ConditionCount.newBuilder()
                        .setCondition(condition)
                        .setPools(counts[condition.getNumber()])
                        .build())
                .toList();
    }
}
