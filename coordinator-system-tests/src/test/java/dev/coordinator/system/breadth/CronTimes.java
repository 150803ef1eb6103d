package dev.coordinator.system.breadth;

import static dev.coordinator.system.breadth.BreadthTable.count;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.base.Splitter;
import dev.coordinator.system.breadth.BreadthTable.Row;
import dev.coordinator.system.harness.ClusterFixture;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** A crontab on two hosts, with one node: its check, start, due jobs, edit, move and stop. */
record CronTimes(BreadthTable table, DrawnInputs inputs) {

    private static final String VIA = "coordctl cron";
    private static final String SCHEDULED = "The next run is due";
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    /** @param due number of the lines that are due at once, every {@code periodSeconds}; the others are idle */
    private record Size(int lines, int due, int periodSeconds, int rounds) {}

    void measure(Path folder) throws Exception {
        try (ClusterFixture cluster = new ClusterFixture(folder, 1)) {
            measure(cluster, new Size(10, 1, 1, 8));
            measure(cluster, new Size(1_000, 100, 15, 2));
        }
    }

    private void measure(ClusterFixture cluster, Size size) throws Exception {
        String name = "crontab-" + size.lines();
        String lines = count(size.lines(), "line");
        Path starts = Files.createFile(cluster.file(name + ".starts"));
        Path log = cluster.file(name + ".log");
        List<String> jobs = inputs.words(size.lines());
        List<String> text = draw(jobs, size, starts);
        Path crontab = Files.write(cluster.file(name), text);
        TimedCommands commands = TimedCommands.of(cluster);

        assertThat(commands.coordctl(
                        table.row("check a crontab", VIA, lines), "cron", "--seconds", "--check", crontab.toString()))
                .contains(jobs);

        Process cron = table.row("schedule all jobs", VIA, lines).time(() -> {
            Process started = cluster.start(
                    name + ".log", "cron", "--seconds", "--id=h", "--state-dir=" + cluster.state(), crontab.toString());
            await("all jobs").atMost(PATIENCE).until(() -> scheduledJobs(log) == size.lines());
            return started;
        });

        timeDueJobs(table.row("delay of a due job", VIA, lines + ", " + size.due() + " due at once"), size, starts);

        assertThat(commands.coordctl(
                        table.row("list the jobs", "coordctl jobs", lines), "jobs", "--prefix=cron/" + name))
                .contains(jobs.stream().sorted().findFirst().orElseThrow());

        text.set(text.size() - 2, "# name: renamed-1");
        Path edited = Files.write(cluster.file(name + ".new"), text);
        table.row("schedule a renamed job", VIA, lines).time(() -> {
            Files.move(edited, crontab, StandardCopyOption.ATOMIC_MOVE);
            return await("the new job").atMost(PATIENCE).until(() -> scheduledJobs(log), now -> now > size.lines());
        });

        Path otherLog = cluster.file(name + ".other.log");
        Process other = cluster.start(
                name + ".other.log",
                "cron",
                "--seconds",
                "--id=i",
                "--state-dir=" + cluster.state(),
                crontab.toString());
        await("the standby")
                .atMost(PATIENCE)
                .until(() -> Files.readString(otherLog).contains("Read ") && cluster.hasSuccessor("cron/" + name));
        table.row("move all jobs", VIA, lines).time(() -> {
            assertThat(cluster.run("switchover", "cron/" + name, "--yes")).isZero();
            return await("all jobs on the other host")
                    .atMost(PATIENCE)
                    .until(() -> scheduledJobs(otherLog), now -> now == size.lines());
        });

        cron.destroy();
        assertThat(cron.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isTrue();
        assertThat(table.row("stop", VIA, lines).time(() -> {
                    other.destroy();
                    return other.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS);
                }))
                .isTrue();
    }

    /** A due job appends its name, its due time and the time of its start to a file. */
    private List<String> draw(List<String> jobs, Size size, Path starts) {
        List<String> text = new ArrayList<>(List.of("CRON_TZ=UTC"));
        for (int index = 0; index < jobs.size(); index++) {
            String job = jobs.get(index);
            text.add("# name: " + job);
            text.add(
                    index < size.due()
                            ? "*/" + size.periodSeconds() + " * * * * * date -u \"+" + job
                                    + " $COORDINATOR_DUE \\%FT\\%T.\\%NZ\" >>" + starts
                            : idleSchedule() + " true " + String.join(" ", inputs.words(1 + inputs.below(6))));
        }
        return text;
    }

    /** A schedule that is not due within the next hour. */
    private String idleSchedule() {
        int hour = (Instant.now().atZone(ZoneOffset.UTC).getHour() + 2 + inputs.below(21)) % 24;
        List<String> minutes = List.of("*/5", "0,30", "10-40/10", Integer.toString(inputs.below(60)));
        List<String> days = List.of("* * *", "* * 1-5", "* * sun", "1 */3 *", (1 + inputs.below(28)) + " * *");
        return "0 " + minutes.get(inputs.below(minutes.size())) + " " + hour + " "
                + days.get(inputs.below(days.size()));
    }

    private static long scheduledJobs(Path log) throws IOException {
        return Files.readAllLines(log).stream()
                .filter(line -> line.contains(SCHEDULED))
                .map(line -> line.substring(line.indexOf("Job "), line.indexOf(": ", line.indexOf("Job "))))
                .distinct()
                .count();
    }

    private record JobStart(String job, Instant due, Instant started) {}

    /** Waits for so many runs of each job. One that is late by a whole period leaves a due time out. */
    private static void timeDueJobs(Row row, Size size, Path file) {
        Instant from = Instant.now();
        List<JobStart> starts = await("the runs of all due jobs")
                .atMost(PATIENCE)
                .pollInterval(Duration.ofMillis(500))
                .until(() -> startsDueAfter(from, file), found -> haveAllRun(found, size));
        assertThat(starts).extracting(start -> start.job() + " " + start.due()).doesNotHaveDuplicates();
        starts.forEach(start -> row.add(Duration.between(start.due(), start.started())));
    }

    private static boolean haveAllRun(List<JobStart> starts, Size size) {
        Map<String, Long> runs = starts.stream().collect(Collectors.groupingBy(JobStart::job, Collectors.counting()));
        return runs.size() == size.due() && runs.values().stream().allMatch(count -> count >= size.rounds());
    }

    private static List<JobStart> startsDueAfter(Instant from, Path file) throws IOException {
        return Files.readAllLines(file).stream()
                .map(Splitter.on(' ')::splitToList)
                .map(words -> new JobStart(words.get(0), Instant.parse(words.get(1)), Instant.parse(words.get(2))))
                .filter(start -> start.due().isAfter(from))
                .toList();
    }
}
