package dev.coordinator.host.cron;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Maps;
import com.google.common.reflect.Reflection;
import dev.coordinator.client.Epoch;
import dev.coordinator.client.KnownPrimary;
import dev.coordinator.client.Member;
import dev.coordinator.client.MemberRole;
import dev.coordinator.client.MemberStatus;
import dev.coordinator.client.Membership;
import dev.coordinator.command.Risk;
import dev.coordinator.host.cron.CrontabParser.Dialect;
import dev.coordinator.job.internal.JobLabels;
import dev.coordinator.testing.ManualTime;
import dev.coordinator.v1.Instance;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Hosts with different files under one prefix. This host is b, and a is the primary of the hosts' pool. */
final class HostFilesTest {

    private static final Member HOST = Member.of("cron", "b").label(JobLabels.FILE, "mine");

    private static final Duration LATENESS = Duration.ofMillis(300);

    private final FakeCluster cluster = new FakeCluster();
    private final List<String> alerts = new ArrayList<>();
    private final ManualTime time = new ManualTime();
    private final EditedLines edits =
            new EditedLines(membership(HOST), () -> cluster, Runnable::run, alerts::add, time);

    /** As the check-ins of this host show it. */
    private String fileOfDecider = "theirs";

    private List<String> nextInLine = List.of();

    @Test
    void theNewVersionOfALineWaitsForTheDecidingHost() {
        cluster.hasFile("theirs").has("old", "a").hasHad("old", "b").has("new", "b");

        assertThat(skips("new")).isTrue();
        assertThat(edits.problem()).isPresent();
    }

    @Test
    void theOldVersionEndsWhenTheDecidingHostHasTheNewOne() {
        cluster.hasFile("theirs").hasHad("old", "a").has("old", "b").has("new", "a");

        assertThat(skips("old")).isTrue();
    }

    @Test
    void anUnchangedLineRunsBesideAnEditedOne() {
        cluster.hasFile("theirs")
                .has("same", "a")
                .has("same", "b")
                .has("old", "a")
                .has("new", "b");

        assertThat(skips("same")).isFalse();
        assertThat(edits.problem()).isEmpty();
        assertThat(skips("new")).isTrue();
    }

    @Test
    void aLineThatWasOnlyAddedRuns() {
        cluster.hasFile("theirs").has("same", "a").has("same", "b").has("new", "b");

        assertThat(skips("new")).isFalse();
    }

    @Test
    void theJobsOfAnUnrelatedFileRun() {
        cluster.hasFile("theirs").has("report", "a").has("backup", "b");

        assertThat(skips("backup")).isFalse();
    }

    /** The deciding host stays in the pool of the old line until its last run has ended. */
    @Test
    void theNewVersionRunsOnlyIfTheDecidingHostHadItWhenItWasDue() {
        cluster.hasFile("mine").has("old", "a").hasHad("old", "b").has("new", "b");
        seeAgreement(Duration.ZERO);
        assertThat(skips("new")).as("before that host joins").isTrue();

        cluster.hasSince("new", "a", LATENESS.minusMillis(1));
        assertThat(skips("new")).isTrue();

        cluster.hasSince("new", "a", LATENESS);
        assertThat(skips("new")).isFalse();
    }

    @Test
    void theOldVersionIsStillSkippedIfThisHostReadsTheEditWhenItIsDue() {
        cluster.hasFile("mine").hasHad("old", "a").has("old", "b").has("new", "a");
        edits.setOwnPools(Set.of("cron/old"));
        edits.setOwnPools(Set.of("cron/new"));
        seeAgreement(Duration.ZERO);

        assertThat(objectsTo("old")).isTrue();
    }

    @Test
    void theOldVersionRunsIfTheDecidingHostGotTheNewOneOnlyAfterItWasDue() {
        cluster.hasFile("theirs").hasHad("old", "a").has("old", "b").hasSince("new", "a", LATENESS.minusMillis(1));

        assertThat(skips("old")).isFalse();
    }

    @Test
    void anEditIsNoticedBeforeACheckInShowsIt() {
        seeAgreement(Duration.ofHours(1));
        cluster.hasFile("theirs").hasHad("old", "a").has("old", "b").has("new", "a");

        assertThat(skips("old")).isTrue();
    }

    @Test
    void aLineRunsAlthoughTheDecidingHostHasJustRestartedWithAnAddedOne() {
        cluster.hasFile("theirs").has("same", "b");
        cluster.hasSince("same", "a", Duration.ZERO).hasSince("added", "a", Duration.ZERO);

        assertThat(skips("same")).isFalse();
    }

    @Test
    void hostsWithTheSameFileReadNothing() {
        nextInLine = List.of("a");
        cluster.hasFile("mine").has("same", "a").has("same", "b");
        seeAgreement(LATENESS);

        assertThat(skips("same")).isFalse();
        assertThat(cluster.reads).isZero();
    }

    @ParameterizedTest
    @CsvSource({"backup, /srv/b/crontab, true", "backup, /srv/a/crontab, false", "report, /srv/b/crontab, false"})
    void aPlainStartIsRefusedOnlyForACommonNameFromAFileElsewhere(String job, Path file, boolean isRefused) {
        Crontab crontab =
                CrontabParser.parse("# name: " + job + "\n@daily dump", new Dialect(false, false, ZoneOffset.UTC));
        cluster.hasFile("theirs").has("backup", "a");

        assertThat(OtherCrontab.findElsewhere(crontab, file, HOST, cluster).isPresent())
                .isEqualTo(isRefused);
    }

    @Test
    void aHostThatMayNotReadRunsItsLinesAndSaysSo() {
        EditedLines blind = new EditedLines(
                membership(HOST),
                () -> {
                    throw new IllegalStateException("denied");
                },
                Runnable::run,
                alerts::add,
                time);

        assertThat(blind.reasonToSkip(membership(HOST.inPool("cron/new")), () -> LATENESS)
                        .join())
                .isEmpty();
        assertThat(alerts).singleElement().asString().contains("may run in both versions");
    }

    @Test
    void aNewHostIsRefusedOnlyIfItsFileHasNothingInCommonWithThatOfTheOthers() {
        Crontab crontab = CrontabParser.parse(
                "# name: backup\n@daily dump\n@hourly purge", new Dialect(false, false, ZoneOffset.UTC));
        assertThat(OtherCrontab.find(crontab, HOST, cluster))
                .as("the first host")
                .isEmpty();

        cluster.hasFile("theirs").has("backup", "a");
        assertThat(OtherCrontab.find(crontab, HOST, cluster).map(Risk::describe).orElseThrow())
                .contains("a runs another crontab", "--pool-prefix", "--accept other-crontab");

        cluster.hasFile(crontab.fingerprint());
        assertThat(OtherCrontab.find(crontab, HOST, cluster))
                .as("the same file")
                .isEmpty();

        cluster.hasFile("theirs").has("purge-" + Crontab.digest("\0purge\0"), "a");
        assertThat(OtherCrontab.find(crontab, HOST, cluster))
                .as("a common line")
                .isEmpty();
    }

    private void seeAgreement(Duration length) {
        fileOfDecider = "mine";
        edits.observe();
        time.advance(length);
        edits.observe();
    }

    private boolean skips(String job) {
        edits.setOwnPools(cluster.poolsOf("b"));
        return objectsTo(job);
    }

    private boolean objectsTo(String job) {
        return edits.reasonToSkip(membership(HOST.inPool("cron/" + job)), () -> LATENESS)
                .join()
                .isPresent();
    }

    private Membership membership(Member member) {
        Supplier<Optional<KnownPrimary>> primary = () -> Optional.of(
                new KnownPrimary("a", new Epoch(1), Instant.EPOCH, "", Map.of(JobLabels.FILE, fileOfDecider), true));
        return Reflection.newProxy(Membership.class, (_, method, _) -> switch (method.getName()) {
            case "member" -> member;
            case "primary" -> primary.get();
            case "status" ->
                new MemberStatus(MemberRole.STANDBY, "", primary.get(), nextInLine, false, Optional.empty());
            default -> throw new UnsupportedOperationException(method.getName());
        });
    }

    private static final class FakeCluster implements EditedLines.ClusterView {

        private final Map<String, Map<String, Instance>> pools = new HashMap<>();
        private int reads;

        FakeCluster hasFile(String fingerprint) {
            return put(
                    "cron",
                    Instance.newBuilder().setInstanceId("a").setLive(true).putLabels(JobLabels.FILE, fingerprint));
        }

        FakeCluster has(String job, String host) {
            return hasSince(job, host, Duration.ofHours(1));
        }

        FakeCluster hasSince(String job, String host, Duration time) {
            return put(
                    "cron/" + job,
                    Instance.newBuilder().setInstanceId(host).setLive(true).setLiveForMs(time.toMillis()));
        }

        FakeCluster hasHad(String job, String host) {
            return put("cron/" + job, Instance.newBuilder().setInstanceId(host).setLeft(true));
        }

        private FakeCluster put(String pool, Instance.Builder instance) {
            pools.computeIfAbsent(pool, _ -> new HashMap<>()).put(instance.getInstanceId(), instance.build());
            return this;
        }

        Set<String> poolsOf(String host) {
            return pools.keySet().stream()
                    .filter(pool -> pools.getOrDefault(pool, Map.of()).values().stream()
                            .anyMatch(instance -> instance.getInstanceId().equals(host) && !instance.getLeft()))
                    .collect(Collectors.toSet());
        }

        @Override
        public Set<String> jobPoolsBelow(String prefix) {
            return pools.keySet().stream()
                    .filter(pool -> pool.startsWith(prefix))
                    .collect(Collectors.toSet());
        }

        @Override
        public Map<String, String> jobFilesBelow(String prefix) {
            return Maps.asMap(jobPoolsBelow(prefix), _ -> "/srv/a/crontab");
        }

        @Override
        public Map<String, Instance> instancesOf(String pool) {
            reads++;
            return pools.getOrDefault(pool, Map.of());
        }

        @Override
        public void close() {}
    }
}
