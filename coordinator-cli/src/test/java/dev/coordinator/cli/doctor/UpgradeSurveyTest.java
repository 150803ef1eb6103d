package dev.coordinator.cli.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.common.work.GroupLabels;
import dev.coordinator.job.internal.JobLabels;
import dev.coordinator.v1.AccessRules;
import dev.coordinator.v1.HostProblem;
import dev.coordinator.v1.HostProblemKind;
import dev.coordinator.v1.Instance;
import dev.coordinator.v1.InstancesOfPool;
import dev.coordinator.v1.Job;
import dev.coordinator.v1.JobResult;
import dev.coordinator.v1.ListPoolsResponse;
import dev.coordinator.v1.ListenerCertificate;
import dev.coordinator.v1.Pool;
import dev.coordinator.v1.PoolSettings;
import dev.coordinator.v1.StatusResponse;
import dev.coordinator.v1.Suspension;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class UpgradeSurveyTest {

    private static final StatusResponse SECURED = StatusResponse.newBuilder()
            .setNewestRulesVersion(9)
            .addCertificates(ListenerCertificate.newBuilder().setListener("api"))
            .setAccess(AccessRules.getDefaultInstance())
            .build();

    private final UpgradeSurvey survey = new UpgradeSurvey();

    @Test
    void itIsDueOnlyUntilTheFirstNodeIsUpgraded() {
        assertThat(UpgradeSurvey.isDue(List.of(SECURED, SECURED))).isTrue();
        assertThat(UpgradeSurvey.isDue(List.of(
                        SECURED, SECURED.toBuilder().setNewestRulesVersion(10).build())))
                .isFalse();
        assertThat(UpgradeSurvey.isDue(List.of())).isFalse();
    }

    @Test
    void aUsualSiteIsOnlyReferredToThePage() {
        add(pool("orders").setSettings(PoolSettings.newBuilder().setLeaseTtlMs(600_000)));
        add(pool("shop"), group("the group (192.0.2.10, egg.timers.service)"));
        add(pool("gone"), group("report.timer").setLive(false));

        assertThat(survey.findings(List.of(SECURED)))
                .singleElement()
                .extracting(Finding::remedy)
                .isEqualTo("read docs/operate/upgrade-to-2.md");
    }

    @Test
    void eachBreakNamesItsPools() {
        add(pool("preferring").setSettings(PoolSettings.newBuilder().setFailback(true)));
        add(pool("slow").setSettings(PoolSettings.newBuilder().setLeaseTtlMs(600_001)));
        add(pool("shop"), group("the group (report.timer, the project /srv/shop)"));
        add(pool("box"), group("the container box"));
        add(
                pool("forking"),
                live().addProblems(HostProblem.newBuilder().setKind(HostProblemKind.HOST_PROBLEM_KIND_DAEMON_STAYS)));
        add(pool("cron/same"), crontab("a"), crontab("a"));
        add(pool("cron/mixed"), crontab("a"), crontab("b"));
        add(pool("cron/same/backup").addJobs(Job.newBuilder().setResult(JobResult.JOB_RESULT_FAILED)));
        add(pool("cron/same/paused")
                .addJobs(Job.newBuilder().setResult(JobResult.JOB_RESULT_FAILED).setPaused(true)));

        assertThat(survey.findings(List.of(SECURED)).stream().skip(1).map(Finding::message))
                .containsExactly(
                        message(UpgradeBreak.FAILBACK, "preferring"),
                        message(UpgradeBreak.LONG_LEASE, "slow"),
                        message(UpgradeBreak.TIMER, "shop"),
                        message(UpgradeBreak.CONTAINERS, "shop, box"),
                        message(UpgradeBreak.DAEMON, "forking"),
                        message(UpgradeBreak.CRONTAB, "cron/same, cron/mixed"),
                        message(UpgradeBreak.DIFFERENT_CRONTABS, "cron/mixed"),
                        message(UpgradeBreak.JOBS, "cron/same/backup, cron/same/paused"),
                        message(UpgradeBreak.FAILED_JOB, "cron/same/backup"));
    }

    @Test
    void aRecentlyMissedRunIsNamedUnlessItsJobIsPaused() {
        var recently = dev.coordinator.v1.Finding.newBuilder().setCheck("job-missed");
        Job missed = Job.newBuilder().setMissed(1).build();
        add(pool("recent").addJobs(missed).addFindings(recently));
        add(pool("paused").addJobs(missed.toBuilder().setPaused(true)).addFindings(recently));
        add(pool("long-ago").addJobs(missed));

        assertThat(survey.findings(List.of(SECURED)))
                .extracting(Finding::message)
                .contains(message(UpgradeBreak.MISSED_RUN, "recent"));
    }

    @Test
    void anInstalledHostThatIsGoneIsNamedUnlessItIsCordoned() {
        add(pool("gone"), installed(), installed().setLive(false));
        add(pool("running"), installed(), live().setLive(false));
        add(pool("drained"), installed().setLive(false).setCordon(Suspension.getDefaultInstance()));

        assertThat(survey.findings(List.of(SECURED)).stream().skip(1).map(Finding::message))
                .containsExactly(message(UpgradeBreak.MISSING_HOST, "gone"));
    }

    @Test
    void theTrialNodeOfThePackageIsNamed() {
        StatusResponse trial = StatusResponse.newBuilder().setClusterId("local").build();

        assertThat(survey.findings(List.of(trial)).stream().skip(1).map(Finding::remedy))
                .singleElement()
                .asString()
                .contains("COORDCTL_ENDPOINTS");
    }

    @Test
    void manyPoolsAreCounted() {
        for (int number = 1; number <= 8; number++) {
            add(pool("p" + number), group("report.timer"));
        }

        assertThat(survey.findings(List.of(SECURED)))
                .last()
                .extracting(Finding::message)
                .isEqualTo(message(UpgradeBreak.TIMER, "p1, p2, p3, p4, p5 and 3 more"));
    }

    @Test
    void nodesWithoutTlsOrAccessRulesAreWarned() {
        assertThat(survey.findings(
                        List.of(SECURED, SECURED.toBuilder().clearCertificates().build())))
                .anyMatch(finding -> finding.remedy().contains("http.hosts"));
        assertThat(survey.findings(List.of(SECURED.toBuilder().clearAccess().build())))
                .anyMatch(finding -> finding.message().contains("Helm chart"));
    }

    private void add(Pool.Builder pool, Instance.Builder... instances) {
        survey.accept(ListPoolsResponse.newBuilder()
                .addPools(pool)
                .addInstances(InstancesOfPool.newBuilder()
                        .setPool(pool.getName())
                        .addAllInstances(Stream.of(instances)
                                .map(Instance.Builder::build)
                                .toList()))
                .build());
    }

    private static String message(UpgradeBreak found, String pools) {
        return "with 2.0.0, in " + pools + ": " + found.consequence();
    }

    private static Pool.Builder pool(String name) {
        return Pool.newBuilder().setName(name);
    }

    private static Instance.Builder live() {
        return Instance.newBuilder().setLive(true);
    }

    private static Instance.Builder group(String members) {
        return live().putLabels(GroupLabels.MEMBERS, members);
    }

    private static Instance.Builder installed() {
        return live().putLabels(GroupLabels.INSTALLED, "true");
    }

    private static Instance.Builder crontab(String digest) {
        return live().putLabels(JobLabels.FILE, digest).putLabels(JobLabels.ZONE, "UTC");
    }
}
