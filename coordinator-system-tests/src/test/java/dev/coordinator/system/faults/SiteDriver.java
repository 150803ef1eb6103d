package dev.coordinator.system.faults;

import static java.util.stream.Collectors.toCollection;
import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.cli.CliRunner;
import dev.coordinator.system.faults.SiteLayout.SiteNodes;
import dev.coordinator.system.faults.check.Availability;
import dev.coordinator.v1.StatusResponse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Process that compares doctor's verdicts with the real loss of sites, or runs a drill. {@link SiteCampaign} starts it. */
public final class SiteDriver {

    static final String REPORT = "report.txt";
    static final String DRILL = "DRILL";
    static final String PASSED = "passed ";

    /** A link counts as down after 5 s without a response, and the report of that needs 2 s more. */
    private static final Duration UNTIL_NOTICED = Duration.ofSeconds(10);

    /** A leader over a link that is too slow lasts for less than a second. */
    private static final Duration STEADY = Duration.ofSeconds(4);

    private static final Pattern WITHOUT_STANDBY = Pattern.compile("; ([^;]+) ha(?:s|ve) none");

    private final SiteStage stage;
    private final Path report;

    /** @param poolsWithoutPrimary empty without a quorum */
    private record Outcome(boolean hasQuorum, Set<String> poolsWithoutPrimary) {}

    private SiteDriver(Path folder, SiteNodes nodes) throws IOException, InterruptedException {
        stage = new SiteStage(folder, nodes);
        report = folder.resolve(REPORT);
    }

    /** Arguments: the folder, then layouts with the same nodes, or {@link #DRILL}. */
    public static void main(String[] arguments) {
        FaultDriver.drive(() -> {
            Path folder = Path.of(arguments[0]);
            if (arguments[1].equals(DRILL)) {
                new SiteDriver(folder, SiteNodes.WITH_WITNESS).drill();
                return;
            }
            SiteDriver driver = new SiteDriver(folder, SiteLayout.valueOf(arguments[1]).nodes);
            for (String name : List.of(arguments).subList(1, arguments.length)) {
                driver.loseEachSite(SiteLayout.valueOf(name));
            }
        });
    }

    private void loseEachSite(SiteLayout layout) throws Exception {
        stage.addPoolsOfAllLanguages();
        layout.arrangement.apply(stage);
        boolean agrees = true;
        for (String site : stage.siteNames()) {
            Threads.pause(UNTIL_NOTICED);
            awaitPrimaries();
            String verdict = verdict(site);
            AutoCloseable loss = stage.lose(site);
            Outcome outcome = observe();
            loss.close();
            agrees &= outcome.equals(predicted(verdict));
            write(layout + " " + verdict + " => " + outcome);
        }
        write((agrees ? PASSED : "FAILED ") + layout);
        stage.repair();
    }

    private void awaitPrimaries() {
        long since = System.nanoTime();
        Threads.waitFor(
                "all instances and primaries",
                () -> poolsWithoutPrimary(since).isEmpty()
                        && stage.instances.stream().allMatch(instance -> instance.hasCheckedIn(since)));
    }

    private String verdict(String site) {
        CliRunner.Result doctor = stage.coordctl().run("doctor", "--observe", "0s");
        FaultDriver.log(doctor.out() + stage.coordctl().run("status").out());
        return doctor.out()
                .lines()
                .filter(line -> line.contains("without " + site + ": "))
                .map(line -> line.substring(line.indexOf("without " + site)).replaceFirst("; fix: .*", ""))
                .findFirst()
                .orElseThrow(() -> new AssertionError("no verdict on " + site + ": " + doctor));
    }

    /** Leaves out pools of earlier layouts. A check-in that a cut link has delayed can create a deleted pool again. */
    private Outcome predicted(String verdict) {
        assertThat(verdict).containsPattern(": no quorum|keeps? a quorum");
        boolean hasQuorum = !verdict.contains("no quorum");
        Matcher named = WITHOUT_STANDBY.matcher(verdict);
        Set<String> pools = pools();
        pools.retainAll(
                hasQuorum && named.find()
                        ? List.of(String.valueOf(named.group(1)).split(", | and ", -1))
                        : List.of());
        return new Outcome(hasQuorum, pools);
    }

    private Set<String> pools() {
        return stage.instances.stream().map(RecordingClient::steadyPool).collect(toCollection(TreeSet::new));
    }

    /** A pool that gets a primary at all has one a lease after the cluster has a leader. The rest is for a busy machine. */
    private Outcome observe() {
        if (!getsSteadyLeader()) {
            return new Outcome(false, Set.of());
        }
        long since = System.nanoTime();
        long giveUp = since + Availability.BOUND.toNanos();
        Threads.waitFor("primaries", () -> poolsWithoutPrimary(since).isEmpty() || System.nanoTime() > giveUp);
        return new Outcome(true, poolsWithoutPrimary(since));
    }

    private boolean getsSteadyLeader() {
        long giveUp = System.nanoTime() + Availability.BOUND.toNanos();
        while (System.nanoTime() < giveUp) {
            Optional<Long> term = stage.leader().map(StatusResponse::getTerm);
            Threads.pause(term.isPresent() ? STEADY : Duration.ofMillis(250));
            if (term.isPresent() && term.equals(stage.leader().map(StatusResponse::getTerm))) {
                return true;
            }
        }
        return false;
    }

    private Set<String> poolsWithoutPrimary(long since) {
        Set<String> pools = pools();
        stage.instances.stream()
                .filter(instance -> instance.hasRenewed(since))
                .forEach(primary -> pools.remove(primary.steadyPool()));
        return pools;
    }

    /** There and back with two commands. In a second drill, the preferred site fails and returns. */
    private void drill() throws Exception {
        stage.addPoolsOfAllLanguages();
        stage.operate("cluster", "transfer-leader", "--to", "n0");

        prefer("ams");
        awaitState("the first command", "ams", "ams");
        prefer("fra");
        awaitState("the second command", "fra", "fra");

        prefer("ams");
        awaitState("the first command", "ams", "ams");
        AutoCloseable loss = stage.lose("ams");
        awaitState("the loss of ams", "fra", "fra");
        loss.close();
        awaitState("the return of ams", "fra", "ams");
        prefer("fra");
        awaitState("the second command", "fra", "fra");

        stage.operate("cluster", "transfer-leader", "--to", "n1");
        Threads.pause(UNTIL_NOTICED.plus(STEADY));
        assertThat(leaderSite())
                .as("site of the leader that an operator has chosen")
                .contains("ams");
        write(PASSED + DRILL);
    }

    private void prefer(String site) {
        CliRunner.Result result = stage.coordctl().run("site", "prefer", site, "--yes");
        FaultDriver.log(result.toString());
        assertThat(result.status()).as("%s", result).isZero();
    }

    private void awaitState(String after, String ofPrimaries, String ofLeader) throws IOException {
        long since = System.nanoTime();
        Threads.waitFor(
                "primaries in " + ofPrimaries + " and the leader in " + ofLeader + " after " + after,
                () -> leaderSite().equals(Optional.of(ofLeader))
                        && stage.instances.stream()
                                .filter(instance -> stage.siteOf(instance.host).equals(ofPrimaries))
                                .allMatch(instance -> instance.hasRenewed(since)));
        write("%s %d ms after %s: primaries in %s, leader in %s"
                .formatted(
                        DRILL, Duration.ofNanos(System.nanoTime() - since).toMillis(), after, ofPrimaries, ofLeader));
    }

    private Optional<String> leaderSite() {
        return stage.leader()
                .map(status -> stage.siteOf(Integer.parseInt(status.getNodeId().substring(1))));
    }

    private void write(String line) throws IOException {
        FaultDriver.log(line);
        Files.writeString(report, line + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }
}
