package dev.coordinator.system.breadth;

import static dev.coordinator.system.breadth.BreadthTable.count;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.Lists;
import dev.coordinator.job.internal.JobDefinition;
import dev.coordinator.system.breadth.BreadthTable.Row;
import dev.coordinator.system.harness.ClusterFixture;
import dev.coordinator.system.harness.NodeHttp;
import dev.coordinator.system.jobs.JobClient;
import dev.coordinator.system.jobs.JobClient.Program;
import dev.coordinator.system.jobs.JobJournal;
import dev.coordinator.system.jobs.JobJournal.Entry;
import dev.coordinator.system.jobs.JobJournal.Step;
import dev.coordinator.system.jobs.ScheduledJob;
import dev.coordinator.time.Time;
import dev.coordinator.v1.CheckpointServiceGrpc;
import dev.coordinator.v1.GetJobRequest;
import dev.coordinator.v1.GetPoolRequest;
import dev.coordinator.v1.JobServiceGrpc;
import dev.coordinator.v1.PoolOperationsServiceGrpc;
import dev.coordinator.v1.PoolServiceGrpc;
import dev.coordinator.v1.SwitchOverRequest;
import dev.coordinator.v1.UpdateCheckpointsRequest;
import io.grpc.Channel;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** What full records cost in a pool of two instances. One job is due in each second, alone or beside 999 idle ones. */
record JobRecordTimes(BreadthTable table, DrawnInputs inputs, JobClient client) {

    private static final ScheduledJob TICK = ScheduledJob.brief("every-second", "* * * * * *");
    private static final int SAMPLES = 4;
    private static final int RUNS_OF_A_RECORD = 10;
    private static final int RECORDS_OF_A_WRITE = 64;
    private static final int POOLS_FOR_METRICS = 24;
    private static final Duration SCRAPE_INTERVAL = Duration.ofSeconds(15);
    private static final long DAY_SECONDS = Duration.ofDays(1).toSeconds();

    private record MeasuredPool(ClusterFixture cluster, String name, int jobs, JobJournal journal) {

        Channel channel() {
            return cluster.nodes().channel(0);
        }

        String size() {
            return count(jobs, "record");
        }
    }

    void measure(Program program) throws Exception {
        measure(program, 1);
        measure(program, 1_000);
    }

    /** The first scrape waits for the count of all findings. The later ones include one that begins the next count. */
    void measureMetrics(ClusterFixture cluster) throws Exception {
        for (int number = 0; number < POOLS_FOR_METRICS; number++) {
            String name = "scraped-" + number;
            cluster.nodes().settings(name, 30_000, 120_000);
            writeRecords(
                    new MeasuredPool(cluster, name, 1_000, new JobJournal(cluster.file(name))), inputs.idleJobs(1_000));
        }
        String size = count(POOLS_FOR_METRICS * 1_000, "record");
        NodeHttp node = cluster.nodes().node(0).rest();
        table.row("first scrape", "/metrics", size).time(() -> node.text("/metrics"));
        for (int sample = 0; sample < 5; sample++) {
            Time.system().sleep(SCRAPE_INTERVAL);
            table.row("later scrapes", "/metrics", size).time(() -> node.text("/metrics"));
        }
    }

    private void measure(Program program, int size) throws Exception {
        String name = "records-" + size + "-" + client.id();
        ClusterFixture cluster = program.cluster();
        MeasuredPool pool = new MeasuredPool(cluster, name, size, new JobJournal(cluster.file(name)));
        cluster.nodes().settings(name, 30_000, 120_000); // the defaults
        List<ScheduledJob> jobs = new ArrayList<>(inputs.idleJobs(size - 1));
        writeRecords(pool, jobs);
        jobs.add(TICK);
        List<Process> instances = List.of(
                program.start(name, name + "-a", pool.journal(), jobs),
                program.start(name, name + "-b", pool.journal(), jobs));
        GetPoolRequest brief = GetPoolRequest.newBuilder()
                .setPool(name)
                .setWithoutDetails(true)
                .build();
        await("a standby in " + name)
                .until(() -> PoolServiceGrpc.newBlockingStub(pool.channel())
                                .getPool(brief)
                                .getPool()
                                .getSuccessors()
                        == 1);
        Entry start = pool.journal().awaitEntry(Step.STARTED, _ -> true);

        start = timeStarts(pool, start);
        timeHandovers(pool, start);
        timeReads(pool);
        for (Process instance : instances) {
            instance.destroyForcibly().waitFor();
        }
    }

    private void writeRecords(MeasuredPool pool, List<ScheduledJob> jobs) {
        for (List<ScheduledJob> some : Lists.partition(jobs, RECORDS_OF_A_WRITE)) {
            UpdateCheckpointsRequest.Builder write =
                    UpdateCheckpointsRequest.newBuilder().setPool(pool.name());
            some.forEach(job -> write.putValues("job/" + job.name(), fullRecord(job)));
            CheckpointServiceGrpc.newBlockingStub(pool.channel()).updateCheckpoints(write.build());
        }
        if (!jobs.isEmpty()) {
            GetJobRequest request = GetJobRequest.newBuilder()
                    .setPool(pool.name())
                    .setJob(jobs.getFirst().name())
                    .build();
            assertThat(JobServiceGrpc.newBlockingStub(pool.channel())
                            .getJob(request)
                            .getJob()
                            .getRunsCount())
                    .isEqualTo(RUNS_OF_A_RECORD);
        }
    }

    /** The record of a daily job after ten runs, as its primary would have written it. */
    private String fullRecord(ScheduledJob job) {
        long next = JobDefinition.ofCron(job.name(), job.cron())
                .schedule()
                .after(Instant.now().getEpochSecond());
        long last = next - DAY_SECONDS;
        String runs = IntStream.range(0, RUNS_OF_A_RECORD)
                .mapToObj(age -> "[%1$d,%1$d,\"%2$s\",0,\"ok\",%3$d]"
                        .formatted(last - age * DAY_SECONDS, inputs.letters(32), inputs.below(100_000)))
                .collect(Collectors.joining(","));
        return """
                {"next":%d,"due":%d,"result":"ok","used":[[%d,%d]],"nextLocal":%d,"runs":[%s]}\
                """.formatted(next, last, next - RUNS_OF_A_RECORD * DAY_SECONDS, last, next, runs);
    }

    /** Returns the last start. */
    private Entry timeStarts(MeasuredPool pool, Entry first) {
        Entry start = first;
        for (int sample = 0; sample < SAMPLES; sample++) {
            long previous = start.due();
            start = pool.journal().awaitEntry(Step.STARTED, entry -> entry.due() > previous);
            row("delay of a due job in a pool of two", pool).add(start.lateness());
        }
        return start;
    }

    /** Each handover begins just after a run, so it waits for none. The next run is due within a second. */
    private void timeHandovers(MeasuredPool pool, Entry first) {
        long epoch = first.epoch();
        for (int sample = 0; sample < SAMPLES; sample++) {
            long previous = epoch;
            long requestedMillis = System.currentTimeMillis();
            PoolOperationsServiceGrpc.newBlockingStub(pool.channel())
                    .switchOver(
                            SwitchOverRequest.newBuilder().setPool(pool.name()).build());
            Entry work = pool.journal().awaitEntry(Step.WORKING, entry -> entry.epoch() > previous);
            Entry start = pool.journal().awaitEntry(Step.STARTED, entry -> entry.epoch() > previous);
            row("switchover, until the successor works", pool)
                    .add(Duration.ofMillis(work.wallMillis() - requestedMillis));
            row("delay of the successor's first job", pool).add(start.lateness());
            epoch = work.epoch();
        }
    }

    private void timeReads(MeasuredPool pool) throws Exception {
        GetPoolRequest request =
                GetPoolRequest.newBuilder().setPool(pool.name()).build();
        for (int sample = 0; sample < SAMPLES; sample++) {
            int jobs = table.row("read a pool", "GetPool", pool.size())
                    .time(() -> PoolServiceGrpc.newBlockingStub(pool.channel())
                            .getPool(request)
                            .getPool()
                            .getJobsCount());
            assertThat(jobs).isEqualTo(pool.jobs());
        }
        Row listing = table.row("list the jobs", "coordctl jobs", pool.size());
        assertThat(TimedCommands.of(pool.cluster()).coordctl(listing, "jobs", "--prefix=" + pool.name()))
                .contains(TICK.name());
    }

    private Row row(String feature, MeasuredPool pool) {
        return table.row(feature, client.label(), pool.size());
    }
}
