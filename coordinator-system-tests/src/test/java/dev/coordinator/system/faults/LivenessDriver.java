package dev.coordinator.system.faults;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.system.faults.LivenessStage.DisturbedException;
import dev.coordinator.system.faults.Network.Link;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * Process that runs {@link LivenessCase}s on one cluster, and repairs it between them. It ends at the first case that
 * fails. {@link LivenessRun} starts it.
 *
 * <p>Nothing is repaired until a healthy node leads, and each healthy node has answered check-ins for 2 s. A case also
 * fails if its failure had no effect: a cut lost no packet, or a hung disk held up no call.
 */
public final class LivenessDriver {

    /** One {@link LivenessResult} per line. */
    static final String REPORT = "report.txt";

    /** How long the service must continue after it has returned. */
    private static final Duration STEADY = Duration.ofSeconds(2);

    /** How often a case may miss its state because of an election. */
    private static final int ATTEMPTS = 5;

    private final LivenessStage stage;
    private final long epoch;

    private LivenessDriver(LivenessStage stage) {
        this.stage = stage;
        epoch = stage.epoch(0);
    }

    /** Arguments: folder, release, cases with the same layout. */
    public static void main(String[] arguments) {
        FaultDriver.drive(() -> runAll(
                Path.of(arguments[0]),
                Path.of(arguments[1]),
                Stream.of(arguments).skip(2).map(LivenessCase::parse).toList()));
    }

    private static void runAll(Path folder, Path release, List<LivenessCase> cases) throws Exception {
        LivenessDriver driver = new LivenessDriver(
                new LivenessStage(folder, release, cases.get(0).layout()));
        for (LivenessCase tested : cases) {
            LivenessResult result = driver.run(tested);
            FaultDriver.log(result.toString());
            Files.writeString(
                    folder.resolve(REPORT), result + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
            if (result.hasFailed()) {
                return;
            }
        }
    }

    private LivenessResult run(LivenessCase tested) throws Exception {
        for (int attempt = 1; ; attempt++) {
            try {
                return attempt(tested);
            } catch (DisturbedException disturbed) {
                FaultDriver.log(disturbed.getMessage());
                if (attempt == ATTEMPTS) {
                    throw disturbed;
                }
                stage.repair();
            }
        }
    }

    private LivenessResult attempt(LivenessCase tested) throws Exception {
        LivenessRoles roles = LivenessRoles.of(tested, stage.all, stage.restoreHealth(), stage.subject);
        FaultDriver.log(FaultDriver.BEGINS + tested + ": " + roles);
        long term = stage.status(roles.leader()).getTerm();
        Situation situation = Situation.enter(tested.state(), stage, roles);
        Optional<Network.Impaired> isolation = makeLogsDiffer(situation, roles);
        stage.require(stage.isLatestTerm(term), "an election came before the failure");

        situation.beforeFailure();
        List<BooleanSupplier> effects = new ArrayList<>();
        for (int victim : roles.victims()) {
            effects.add(tested.failure().inflict(stage, victim, roles.healthy()));
        }
        if (isolation.isPresent()) {
            isolation.get().close();
        }
        situation.afterFailure();
        FaultDriver.log("the victims have failed");

        List<Integer> serving =
                roles.healthy().stream().filter(situation::mustServe).toList();
        LivenessResult result = measure(tested, serving);
        if (result.hasFailed()) {
            return result;
        }
        assertThat(stage.epoch(serving.get(0))).as("epoch of the primary").isEqualTo(epoch);
        BooleanSupplier hasEffect = () -> effects.stream().allMatch(BooleanSupplier::getAsBoolean);
        if (!tested.mayLackEffect()) {
            Threads.waitFor("an effect of the failure", hasEffect::getAsBoolean);
        } else if (!hasEffect.getAsBoolean()) {
            result = new LivenessResult(tested, result.silence(), LivenessResult.NO_EFFECT);
        }
        stage.repair();
        return result;
    }

    /**
     * Cuts off the healthy nodes that are to have a shorter log, and lets the leader append an entry. Their links to the
     * leader stay cut: the kernel of a frozen leader would otherwise still deliver that entry.
     *
     * @return the cut of their other links, which keeps them from electing a leader too early
     */
    private Optional<Network.Impaired> makeLogsDiffer(Situation situation, LivenessRoles roles) throws Exception {
        int leader = roles.leader();
        if (roles.longestLog().isEmpty()) {
            return Optional.empty();
        }
        List<Integer> shorter = roles.withShorterLog();
        Network.Impaired isolation = stage.impair(Link.between(shorter, stage.all), Impairment.CUT);
        situation.logsBeginToDiffer();
        int longest = situation.storesEntries(roles.longestLog().get())
                ? roles.longestLog().get()
                : leader;
        BooleanSupplier differ = () -> {
            stage.appendEntry(leader);
            return shorter.stream().allMatch(node -> lastLogIndex(node) < lastLogIndex(longest));
        };
        stage.require(awaitBriefly(differ), "n" + longest + " has received no further entry");
        stage.impair(Link.between(shorter, List.of(leader)), Impairment.CUT);
        // A node reports its log with a delay, so the first difference may be none.
        Threads.pause(Duration.ofMillis(600));
        stage.require(differ.getAsBoolean(), "the logs don't differ");
        return Optional.of(isolation);
    }

    private long lastLogIndex(int node) {
        return stage.status(node).getLastLogIndex();
    }

    private static boolean awaitBriefly(BooleanSupplier condition) {
        long giveUp = System.nanoTime() + Duration.ofSeconds(8).toNanos();
        return Threads.awaiting("different logs")
                .until(condition::getAsBoolean, isTrue -> isTrue || System.nanoTime() > giveUp);
    }

    /**
     * Waits until one of these nodes leads, and all have served for a while. Check-ins alone prove too little: a leader
     * with a hung disk still commits through its followers for some time.
     */
    private LivenessResult measure(LivenessCase tested, List<Integer> serving) {
        serving.forEach(node -> stage.probe(node).reset());
        BooleanSupplier isOverdue = () -> longestSilence(serving).compareTo(tested.bound()) > 0;
        long endOfBound = System.nanoTime() + tested.bound().toNanos();
        BooleanSupplier hasLeader = () -> stage.leaderAmong(serving).isPresent()
                || (tested.mayKeepFailedLeader() && System.nanoTime() > endOfBound);
        Threads.waitFor("a healthy leader", () -> hasLeader.getAsBoolean() || isOverdue.getAsBoolean());
        for (Duration pause : List.of(Duration.ZERO, STEADY)) {
            Threads.pause(pause);
            BooleanSupplier serve = stage.checkInsSinceNow(serving);
            Threads.waitFor("check-ins", () -> serve.getAsBoolean() || isOverdue.getAsBoolean());
        }
        Duration silence = longestSilence(serving);
        return new LivenessResult(
                tested, silence, silence.compareTo(tested.bound()) > 0 ? describe(serving) : LivenessResult.PASSED);
    }

    private Duration longestSilence(List<Integer> serving) {
        return serving.stream()
                .map(node -> stage.probe(node).longestGap())
                .max(Comparator.naturalOrder())
                .orElseThrow();
    }

    private String describe(List<Integer> serving) {
        return LivenessResult.NO_SERVICE + ": "
                + serving.stream()
                        .map(node -> stage.nodes
                                .status(node)
                                .map(status -> "n%d is %s in term %d with %d entries, and follows '%s'"
                                        .formatted(
                                                node,
                                                status.getRole(),
                                                status.getTerm(),
                                                status.getLastLogIndex(),
                                                status.getLeaderId()))
                                .orElse("n" + node + " does not respond"))
                        .collect(joining("; "));
    }
}
