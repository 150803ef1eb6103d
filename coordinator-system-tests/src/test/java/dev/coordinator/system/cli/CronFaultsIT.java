package dev.coordinator.system.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.common.base.Splitter;
import com.google.gson.JsonObject;
import dev.coordinator.system.harness.ClusterCli;
import dev.coordinator.system.harness.ClusterFixture;
import dev.coordinator.testing.JobLedger;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * A crontab of 20 jobs on three hosts, each job due every ten seconds. One fault of each kind, or {@code -Dcron.faults} in
 * random order. Five more jobs have work that is hard to follow: see {@link LongWork}.
 */
@Tag("jobs")
@Timeout(value = 20, unit = TimeUnit.MINUTES)
@Tag("operations")
final class CronFaultsIT {

    private static final int HOSTS = 3;
    private static final int JOBS = 20;
    private static final int PERIOD_SECONDS = 10;
    private static final String PREFIX = "cron/faults";
    private static final int FAULTS = Integer.getInteger("cron.faults", Fault.values().length);
    private static final long SEED = Long.getLong("seed", 1);

    private static final String COMMAND = "echo started $COORDINATOR_JOB $COORDINATOR_DUE >>\"$EVENTS\"; sleep 0.%d;"
            + " echo done $COORDINATOR_JOB $COORDINATOR_DUE >>\"$EVENTS\"";

    private enum Fault {
        KILL,
        FREEZE,
        DRAIN,
        EDIT
    }

    /** A line that a job has written at its start or its end. */
    private record Event(boolean isStart, String job, Instant due) {}

    @TempDir
    private Path folder;

    private final Random random = new Random(SEED);
    private final List<Process> hosts = new ArrayList<>();
    private ClusterFixture cluster;
    private LongWork longWork;
    private int edits;
    private int drains;

    @BeforeEach
    void start() throws Exception {
        assumeTrue(Files.exists(Path.of("/proc/uptime")), "it runs on Linux");
        cluster = new ClusterFixture(folder, 1);
        Files.createFile(cluster.file("events"));
        longWork = new LongWork(cluster, PREFIX);
    }

    @AfterEach
    void stop() {
        if (cluster != null) {
            longWork.killDaemons();
            cluster.close();
        }
    }

    @Test
    void noRunStartsTwiceAndEachDueTimeIsDoneOrReported() throws Exception {
        String first = crontab();
        for (int host = 0; host < HOSTS; host++) {
            Files.writeString(file(host), first);
            hosts.add(launch(host));
        }
        awaitARunOfEachJob();
        longWork.awaitWorkOfEachJob();
        List<Fault> faults = new ArrayList<>();
        for (int i = 0; i < FAULTS; i++) {
            faults.add(Fault.values()[i % Fault.values().length]);
        }
        Collections.shuffle(faults, random);
        for (Fault fault : faults) {
            awaitEvents(1 + random.nextInt(4));
            inject(fault, random.nextInt(HOSTS));
            longWork.collectReports(this::json);
        }
        Set<String> names = awaitARunOfEachJob();
        System.out.println("CRON " + FAULTS + " faults, " + longWork.verify(this::json));
        for (Process host : hosts) {
            assertThat(host.isAlive())
                    .as("seed %d: only faults end a host", SEED)
                    .isTrue();
            host.destroyForcibly().waitFor();
        }

        assertThat(events().stream().map(Event::job).distinct())
                .as("each job keeps its name")
                .hasSize(JOBS);
        for (String name : names) {
            System.out.println("CRON " + FAULTS + " faults, " + name + ", " + verify(name));
        }
    }

    private String verify(String name) throws IOException {
        JobLedger ledger = new JobLedger(false, PERIOD_SECONDS);
        Instant latestStart = Instant.MIN;
        for (Event event : events()) {
            if (event.job().equals(name) && event.isStart()) {
                ledger.started(event.due());
                latestStart = event.due();
            } else if (event.job().equals(name)) {
                assertThat(event.due()).as("runs of %s don't overlap", name).isEqualTo(latestStart);
                ledger.done(event.due());
            }
        }
        String ofJob = "Job " + name + ": ";
        for (int host = 0; host < HOSTS; host++) {
            log(host).lines().filter(line -> line.contains(ofJob)).forEach(ledger::logged);
        }
        JsonObject job = json("jobs", "show", PREFIX, name).getAsJsonObject("job");
        return ledger.requireDoneOrReported(
                job.get("missed").getAsLong(), job.get("interrupted").getAsLong());
    }

    private void inject(Fault fault, int host) throws Exception {
        switch (fault) {
            case KILL -> {
                hosts.get(host).destroyForcibly().waitFor();
                long readings = count(host, "Read ");
                hosts.set(host, launch(host));
                await("the start of h" + host).until(() -> count(host, "Read ") > readings);
            }
            case FREEZE -> {
                ClusterFixture.signal("STOP", hosts.get(host).pid());
                if (random.nextBoolean()) {
                    await("the end of the leases of h" + host).until(() -> !isPrimary(host));
                } else {
                    awaitEvents(1);
                }
                ClusterFixture.signal("CONT", hosts.get(host).pid());
            }
            case DRAIN -> {
                // A drain may leave a pool as it is, while the other hosts recover from their faults.
                String label = "--label=host=h" + host;
                assertThat(cluster.run(
                                "drain",
                                label,
                                drains++ % 2 == 0 ? "--interrupt-jobs" : "--wait-for-jobs=40s",
                                "--yes"))
                        .as(cluster.output())
                        .isIn(0, 1);
                json("drain", label, "--undo", "--yes");
            }
            case EDIT -> edit(host);
        }
    }

    /** Gives one host a new file, so that the hosts also differ. Every third time, a wrong file comes first. */
    private void edit(int host) throws IOException {
        if (edits++ % 3 == 0) {
            long rejections = count(host, "Nothing has changed");
            Files.writeString(file(host), "0 61 * * * * echo wrong\n");
            await("the rejection of the file").until(() -> count(host, "Nothing has changed") > rejections);
        }
        long readings = count(host, "Read ");
        Files.writeString(file(host), crontab());
        await("the reload of the file").until(() -> count(host, "Read ") > readings);
    }

    /**
     * Returns a new version of the file, with the same due times for the 20 jobs: their order and the spelling of their
     * schedules change, and the commands of those that have a name. Another job comes and goes.
     */
    private String crontab() {
        List<String> lines = new ArrayList<>();
        for (int job = 0; job < JOBS; job++) {
            String seconds = job % PERIOD_SECONDS + "-59/" + PERIOD_SECONDS;
            String schedule = seconds + (random.nextBoolean() ? " * * * * * " : " 0-59 * * * * ");
            lines.add(
                    job % 2 == 0
                            ? "# name: named-" + job + "\n" + schedule + COMMAND.formatted(random.nextInt(9))
                            : schedule + COMMAND.formatted(job % 9) + " # " + job);
        }
        if (random.nextBoolean()) {
            lines.add("*/10 * * * * * true");
        }
        Collections.shuffle(lines, random);
        return "EVENTS=" + cluster.file("events") + "\n" + String.join("\n", lines) + "\n" + longWork.crontab();
    }

    private boolean isPrimary(int host) {
        return json("pools").getAsJsonArray("pools").asList().stream()
                .map(pool -> pool.getAsJsonObject().getAsJsonObject("primary"))
                .anyMatch(primary -> primary != null
                        && primary.get("instanceId").getAsString().equals("h" + host));
    }

    /** Repeats a command until the cluster accepts it. */
    private JsonObject json(String... command) {
        String[] arguments = CommandTerminal.with(List.of("-o", "json"), command);
        await(String.join(" ", command)).until(() -> cluster.run(arguments) == 0);
        String output = cluster.output(); // Notices follow the JSON.
        return ClusterCli.parseJson(output.substring(0, output.lastIndexOf('}') + 1));
    }

    /** Waits until each job has finished a run, and returns their names. */
    private Set<String> awaitARunOfEachJob() throws IOException {
        int known = events().size();
        return await("a finished run of each job")
                .until(
                        () -> events().stream()
                                .skip(known)
                                .filter(event -> !event.isStart())
                                .map(Event::job)
                                .collect(Collectors.toCollection(TreeSet::new)),
                        names -> names.size() >= JOBS);
    }

    private void awaitEvents(int count) throws IOException {
        long known = Files.readAllLines(cluster.file("events")).size();
        await(count + " more events")
                .until(() -> Files.readAllLines(cluster.file("events")).size() >= known + count);
    }

    private List<Event> events() throws IOException {
        return Files.readAllLines(cluster.file("events")).stream()
                .map(line -> Splitter.on(' ').splitToList(line))
                .map(words -> new Event(words.get(0).equals("started"), words.get(1), Instant.parse(words.get(2))))
                .toList();
    }

    private long count(int host, String text) throws IOException {
        return log(host).lines().filter(line -> line.contains(text)).count();
    }

    private String log(int host) throws IOException {
        return Files.readString(cluster.file("h" + host + ".log"));
    }

    private Path file(int host) {
        return cluster.file("h" + host + ".cron");
    }

    private Process launch(int host) throws IOException {
        return cluster.start(
                "h" + host + ".log",
                "cron",
                "--seconds",
                "--id=h" + host,
                "--pool-prefix=" + PREFIX,
                "--lease-ttl=5s",
                "--state-dir=" + cluster.file("state" + host),
                file(host).toString());
    }
}
