package dev.coordinator.cli.fleet;

import dev.coordinator.cli.fleet.PoolStep.StepResult;
import dev.coordinator.command.CliCommand;
import dev.coordinator.command.CommonOptions;
import dev.coordinator.command.ExitStatus;
import dev.coordinator.command.RequesterOptions;
import dev.coordinator.command.UsageException;
import dev.coordinator.command.text.Formats;
import dev.coordinator.common.text.SiteName;
import dev.coordinator.common.text.SpellingSuggestion;
import dev.coordinator.v1.Instance;
import io.grpc.StatusRuntimeException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * Command that changes many pools by the labels of their instances.
 *
 * <p>It works in rounds: read all pools, plan, execute. The next round finds what has changed in the meantime, and
 * plans around the pools that have failed. The last one plans nothing. After a question, only the steps of the {@link
 * ConfirmedPlan} are executed.
 */
abstract class FleetCommand extends CliCommand {

    private static final int MAX_ROUNDS = 3;
    private static final int MAX_PARALLEL = 64;
    private static final int MAX_COMMENT_LENGTH = 256;
    private static final int MAX_LISTED_VALUES = 10;

    @Option(
            names = "--prefix",
            order = 10,
            paramLabel = "TEXT",
            description = "Only pools whose names start with this.")
    private String prefix = "";

    @Option(
            names = "--parallel",
            order = 11,
            paramLabel = "N",
            defaultValue = "4",
            description = "Number of pools that are changed at the same time; 1 to 64. Default: ${DEFAULT-VALUE}.")
    private int parallel;

    @Option(names = "--dry-run", order = 12, description = "Show the plan, but change nothing.")
    private boolean dryRun;

    @Option(names = "--yes", order = 13, description = "Do not ask for confirmation on a terminal.")
    private boolean yes;

    @Option(
            names = "--interrupt-jobs",
            order = 14,
            description = "Move a primary even while one of its scheduled jobs is running. The job is stopped.")
    private boolean interruptsJobs;

    @Mixin
    private final RequesterOptions requester = new RequesterOptions();

    /** Outcome of each pool in which a step was executed. */
    private final Map<String, PoolStep> executed = new ConcurrentHashMap<>();

    /** Number of steps that have ended, in all rounds. */
    private final AtomicInteger ended = new AtomicInteger();

    /** Labels whose drain has cordoned an instance in any pool, as of the last survey. */
    private Set<String> drained = Set.of();

    /** Empty if no question was asked. */
    private Optional<ConfirmedPlan> confirmed = Optional.empty();

    /** @throws UsageException if an option of the command is invalid */
    abstract void validate();

    /** The label whose values are the hosts. */
    abstract String label();

    /** The command and its label, with which each comment in the history starts. */
    abstract String mark();

    /** Refuses a node whose responses this command would misread. */
    void requireSupportedNode(PoolWorkers workers) {}

    /** Says what was asked for and doesn't exist; empty if it exists. */
    abstract Optional<String> missing(PoolWorkers workers, List<PoolMembers> pools);

    /**
     * Prints what the operator should know before the plan, also in a dry run.
     *
     * @return whether that needs a confirmation even if no step is planned
     */
    boolean warnBeforePlan(PoolWorkers workers) {
        return false;
    }

    /** Changes what concerns no single pool. It runs after the confirmation, even if no step is planned. */
    void beforeSteps(PoolWorkers workers) {}

    /** @param failed pools that are not tried again */
    abstract List<PoolStep> plan(PoolWorkers workers, List<PoolMembers> pools, Set<String> failed);

    /**
     * Returns the outcome; empty if the pool has changed, so that the step no longer applies.
     *
     * @throws PoolWaitsException to be called again later
     */
    abstract Optional<PoolStep> execute(PatientClient client, PoolStep step);

    /** Heading for the instances of the steps; empty if they have none. */
    abstract Optional<String> instancesHeading();

    final Set<String> drained() {
        return drained;
    }

    final String prefix() {
        return prefix;
    }

    final boolean interruptsJobs() {
        return interruptsJobs;
    }

    final String requestedBy() {
        return requester.requestedBy(context);
    }

    /** The value of {@code --comment}. */
    final String givenComment() {
        return requester.comment();
    }

    final String comment() {
        return requester.comment().isEmpty() ? mark() : mark() + ": " + requester.comment();
    }

    /** As {@link Handovers#switchOver}, within the confirmed plan. */
    final Optional<PoolMembers> switchOver(Handovers handovers, PoolMembers pool, String to) {
        confirmed.ifPresent(plan -> plan.requireMove(pool, to));
        Optional<PoolMembers> after = handovers.switchOver(pool, to, requestedBy(), comment());
        confirmed.ifPresent(plan -> after.ifPresent(plan::requireArrival));
        return after;
    }

    @Override
    public final Integer call() {
        validate();
        CommonOptions.requireRange("--parallel", parallel, 1, MAX_PARALLEL);
        if (comment().length() > MAX_COMMENT_LENGTH) {
            throw new UsageException("The label and --comment are recorded together, and must have at most "
                    + MAX_COMMENT_LENGTH + " characters, not " + comment().length() + ".");
        }
        PoolWorkers workers = new PoolWorkers(context);
        List<PoolMembers> pools = survey(workers);
        requireSupportedNode(workers);
        Optional<String> missing = missing(workers, pools);
        if (missing.isPresent()) {
            context.printError(missing.get());
            return ExitStatus.NOT_FOUND.code();
        }
        warnOfMissingLabels(pools);
        warnOfSpellings(pools);
        boolean hasWarned = warnBeforePlan(workers);
        List<PoolStep> plan = plan(workers, pools, Set.of());
        FleetReport report = new FleetReport(context, label(), instancesHeading(), pools);
        if (dryRun) {
            warnOfIncompleteDrains(pools);
            return report.printPlan(plan).code();
        }
        boolean asks = !yes && context.layout().isTerminal() && !context.json();
        if (asks && (hasWarned || !only(StepResult.PLANNED, plan).isEmpty())) {
            if (!context.confirm(report.preview(plan), "yes")) {
                return ExitStatus.FAILED.code();
            }
            confirmed = Optional.of(new ConfirmedPlan(only(StepResult.PLANNED, plan)));
        }
        beforeSteps(workers);
        workers.stopOnInterrupt();
        return run(workers, pools, plan, report).code();
    }

    private List<PoolMembers> survey(PoolWorkers workers) {
        List<PoolMembers> pools = workers.listMembers(prefix);
        drained = instances(pools)
                .filter(Instance::hasCordon)
                .flatMap(each -> PoolMembers.labels(each).filter(label -> PoolMembers.isDrained(each, label)))
                .collect(Collectors.toCollection(TreeSet::new));
        return pools;
    }

    static Stream<Instance> instances(List<PoolMembers> pools) {
        return pools.stream().flatMap(pool -> pool.instances().stream());
    }

    private ExitStatus run(PoolWorkers workers, List<PoolMembers> before, List<PoolStep> first, FleetReport report) {
        List<PoolMembers> pools = before;
        List<PoolStep> plan = first;
        try {
            for (int round = 0;
                    round < MAX_ROUNDS && !only(StepResult.PLANNED, plan).isEmpty();
                    round++) {
                executeAll(workers, only(StepResult.PLANNED, plan));
                pools = survey(workers);
                plan = plan(
                        workers,
                        pools,
                        only(StepResult.LEFT, executed.values()).stream()
                                .map(PoolStep::pool)
                                .collect(Collectors.toSet()));
            }
        } catch (RuntimeException failure) {
            Map<String, PoolStep> steps = new TreeMap<>();
            plan.forEach(step -> steps.put(step.pool(), step));
            steps.putAll(executed);
            report.printPart(steps.values());
            return workers.reportAbort(failure);
        }
        Map<String, PoolStep> steps = new TreeMap<>(executed);
        only(StepResult.UNCHANGED, plan).forEach(step -> steps.putIfAbsent(step.pool(), step));
        only(StepResult.LEFT, plan).forEach(step -> steps.put(step.pool(), step));
        only(StepResult.PLANNED, plan)
                .forEach(
                        step -> steps.put(step.pool(), PoolStep.of(step.pool(), StepResult.LEFT, "it keeps changing")));
        warnOfIncompleteDrains(pools);
        return report.printResult(steps.values(), pools);
    }

    private void executeAll(PoolWorkers workers, List<PoolStep> steps) {
        int total = ended.get() + steps.size();
        workers.repeatEach(steps, parallel, JobWait.POLL, (client, step) -> {
            Optional<PoolStep> outcome;
            try {
                outcome = attempt(client, step);
            } catch (PoolWaitsException waits) {
                return false;
            }
            outcome.ifPresent(result -> executed.put(step.pool(), result));
            synchronized (ended) {
                context.printNotice("[" + ended.incrementAndGet() + "/" + total + "] " + step.pool() + ": "
                        + outcome.map(FleetReport::progress).orElse("has changed in the meantime"));
            }
            return true;
        });
    }

    private Optional<PoolStep> attempt(PatientClient client, PoolStep step) {
        try {
            confirmed.ifPresent(plan -> plan.requireStep(step.pool()));
            return execute(client, step);
        } catch (PoolLeftException left) {
            return Optional.of(PoolStep.of(step.pool(), StepResult.LEFT, String.valueOf(left.getMessage())));
        } catch (StatusRuntimeException rejection) {
            return switch (rejection.getStatus().getCode()) {
                case NOT_FOUND -> Optional.empty();
                case PERMISSION_DENIED, FAILED_PRECONDITION ->
                    Optional.of(PoolStep.of(
                            step.pool(),
                            StepResult.LEFT,
                            String.valueOf(rejection.getStatus().getDescription())));
                default -> throw rejection;
            };
        }
    }

    static List<PoolStep> only(StepResult result, Collection<PoolStep> steps) {
        return steps.stream().filter(step -> step.result() == result).toList();
    }

    private void warnOfIncompleteDrains(List<PoolMembers> pools) {
        for (String label : drained) {
            boolean isOwn = mark().equals("drain " + label) || mark().equals("undo drain " + label);
            long open = instances(pools)
                    .filter(each -> !each.hasCordon()
                            && !each.getLeft()
                            && PoolMembers.labels(each).anyMatch(label::equals))
                    .count();
            if (open > 0 && !isOwn) {
                context.printError(label + " is drained, except for " + Formats.count(open, "instance")
                        + ". This command moves no primary there, but a failover can. Repeat or undo: coordctl drain --label "
                        + label);
            }
        }
    }

    private void warnOfMissingLabels(List<PoolMembers> pools) {
        List<String> unlabelled = pools.stream()
                .flatMap(pool -> pool.instances().stream()
                        .filter(each -> each.getLive()
                                && PoolMembers.host(each, label()).isEmpty())
                        .map(each -> each.getInstanceId() + " of " + pool.name()))
                .toList();
        if (!unlabelled.isEmpty()) {
            context.printError("The label " + label() + " is missing on " + Formats.count(unlabelled.size(), "instance")
                    + ", such as " + unlabelled.getFirst() + ". They count for no " + label() + ".");
        }
    }

    /** Labels are matched exactly, so a drain of {@code fra} leaves the instances of {@code FRA} where they are. */
    private void warnOfSpellings(List<PoolMembers> pools) {
        if (!label().equals(SiteName.LABEL)) {
            return;
        }
        Map<String, String> firstSpellings = new TreeMap<>(SiteName.SAME_PLACE);
        for (String site :
                PoolMembers.hosts(instances(pools).filter(Instance::getLive).toList(), label())) {
            String first = firstSpellings.putIfAbsent(site, site);
            if (first != null) {
                context.printError("The sites " + first + " and " + site + " are probably one place, but this command"
                        + " treats them as two. Use one spelling in COORDINATOR_SITE.");
            }
        }
    }

    /** Says that no instance has the label, or this value of it, and what they have instead. */
    final String noInstanceWith(List<PoolMembers> pools, Optional<String> value) {
        List<Instance> all = instances(pools).toList();
        SortedSet<String> known = PoolMembers.hosts(all, label());
        String hint;
        if (value.isEmpty() || known.isEmpty()) {
            hint = alternatives(
                    "Labels",
                    label(),
                    all.stream()
                            .flatMap(each -> each.getLabelsMap().keySet().stream())
                            .collect(Collectors.toCollection(TreeSet::new)));
        } else {
            hint = alternatives("Values", value.get(), known);
        }
        return "No instance has the label " + label()
                + value.map(text -> "=" + text).orElse("") + " in "
                + Formats.count(pools.size(), "pool") + (prefix.isEmpty() ? "" : " with the prefix " + prefix)
                + " that you may read." + hint;
    }

    static String alternatives(String kind, String typed, SortedSet<String> known) {
        String listed = known.stream().limit(MAX_LISTED_VALUES).collect(Collectors.joining(", "));
        return known.size() > MAX_LISTED_VALUES
                ? SpellingSuggestion.of(typed, known)
                        .map(near -> " Did you mean " + near + "?")
                        .orElse(" " + kind + ": " + listed + " and more.")
                : known.isEmpty() ? "" : " " + kind + ": " + listed + ".";
    }
}
