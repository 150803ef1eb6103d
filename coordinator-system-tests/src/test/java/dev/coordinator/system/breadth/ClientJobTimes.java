package dev.coordinator.system.breadth;

import static dev.coordinator.system.breadth.BreadthTable.count;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.coordinator.system.breadth.BreadthTable.Row;
import dev.coordinator.system.harness.ClusterFixture;
import dev.coordinator.system.jobs.JobClient;
import dev.coordinator.system.jobs.JobClient.Program;
import dev.coordinator.system.jobs.JobJournal;
import dev.coordinator.system.jobs.JobJournal.Entry;
import dev.coordinator.system.jobs.JobJournal.Step;
import dev.coordinator.system.jobs.ScheduledJob;
import dev.coordinator.time.Time;
import dev.coordinator.v1.GetInstanceRequest;
import dev.coordinator.v1.GetPoolRequest;
import dev.coordinator.v1.PoolServiceGrpc;
import dev.coordinator.v1.PoolServiceGrpc.PoolServiceBlockingStub;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The scheduled jobs of each client library, with one node: their delays, and what they cost while none is due. */
record ClientJobTimes(BreadthTable table, DrawnInputs inputs) {

    private static final int MANY = 100;
    private static final Duration IDLE_TIME = Duration.ofSeconds(10);

    /** @param jobs number of the jobs, which are all due every {@code periodSeconds} */
    private record Size(int jobs, int periodSeconds, int rounds) {}

    private record IdleInstance(JobClient client, int jobs, String pool, JobJournal journal, Process process) {}

    void measure(Path folder) throws Exception {
        try (ClusterFixture cluster = new ClusterFixture(folder, 1)) {
            Map<JobClient, Program> programs = new EnumMap<>(JobClient.class);
            for (JobClient client : JobClient.values()) {
                programs.put(client, client.build(cluster));
            }
            countIdleRequests(cluster, programs);
            for (Map.Entry<JobClient, Program> each : programs.entrySet()) {
                timeDueJobs(each.getKey(), each.getValue(), new Size(1, 1, 5));
                timeDueJobs(each.getKey(), each.getValue(), new Size(MANY, 3, 3));
            }
            // Java reads the records and plans its jobs itself. For the other three, the node does the same work.
            for (JobClient client : List.of(JobClient.JAVA, JobClient.PYTHON)) {
                new JobRecordTimes(table, inputs, client).measure(programs.get(client));
            }
            new JobRecordTimes(table, inputs, JobClient.JAVA).measureMetrics(cluster);
        }
    }

    private void timeDueJobs(JobClient client, Program program, Size size) throws Exception {
        String pool = "due-" + client.id() + "-" + size.jobs();
        JobJournal journal = new JobJournal(program.cluster().file(pool));
        List<ScheduledJob> jobs = inputs.words(size.jobs()).stream()
                .map(name -> ScheduledJob.brief(name, "*/" + size.periodSeconds() + " * * * * *"))
                .toList();
        Process process = program.start(pool, pool, journal, jobs);
        List<Entry> lastStarts = await("the runs in " + pool)
                .pollInterval(Duration.ofMillis(250))
                .until(() -> lastStartOfEachRound(journal, size), rounds -> rounds.size() >= size.rounds());
        process.destroyForcibly().waitFor();

        Row row = size.jobs() == 1
                ? table.row("delay of a due job", client.label(), "1 job")
                : table.row("delay of the last due job", client.label(), size.jobs() + " due at once");
        lastStarts.forEach(start -> row.add(start.lateness()));
    }

    /** A due time while the program still declares its jobs is no round, because only some of them start. */
    private static List<Entry> lastStartOfEachRound(JobJournal journal, Size size) throws IOException {
        return journal.entries().stream()
                .filter(entry -> entry.step() == Step.STARTED)
                .collect(Collectors.groupingBy(Entry::due, TreeMap::new, Collectors.toList()))
                .values()
                .stream()
                .filter(starts -> starts.size() == size.jobs())
                .map(List::getLast)
                .toList();
    }

    /** All instances are idle at once, each as the primary of its own pool, with a check-in interval of a second. */
    private void countIdleRequests(ClusterFixture cluster, Map<JobClient, Program> programs) throws Exception {
        List<IdleInstance> instances = new ArrayList<>();
        for (Map.Entry<JobClient, Program> each : programs.entrySet()) {
            instances.add(startIdle(each.getKey(), each.getValue(), 0));
            instances.add(startIdle(each.getKey(), each.getValue(), MANY));
        }
        PoolServiceBlockingStub pools =
                PoolServiceGrpc.newBlockingStub(cluster.nodes().channel(0));
        for (IdleInstance instance : instances) {
            instance.journal().awaitEntry(Step.WORKING, _ -> true);
            GetPoolRequest request =
                    GetPoolRequest.newBuilder().setPool(instance.pool()).build();
            await("the records in " + instance.pool())
                    .until(() -> pools.getPool(request).getPool().getCheckpointCount() == instance.jobs());
        }

        List<Long> before =
                instances.stream().map(each -> requestsOf(each, pools)).toList();
        Time.system().sleep(IDLE_TIME);
        List<Long> after =
                instances.stream().map(each -> requestsOf(each, pools)).toList();

        for (int index = 0; index < instances.size(); index++) {
            IdleInstance instance = instances.get(index);
            assertThat(instance.journal().entries()).as("one term, and no run").hasSize(1);
            table.addCount(
                    "requests of an idle primary in " + IDLE_TIME.toSeconds() + " s",
                    instance.client().label(),
                    count(instance.jobs(), "job"),
                    after.get(index) - before.get(index));
            instance.process().destroyForcibly().waitFor();
        }
    }

    private IdleInstance startIdle(JobClient client, Program program, int jobs) throws IOException {
        String pool = "idle-" + client.id() + "-" + jobs;
        program.cluster().nodes().settings(pool, 1_000, 30_000);
        JobJournal journal = new JobJournal(program.cluster().file(pool));
        return new IdleInstance(client, jobs, pool, journal, program.start(pool, pool, journal, inputs.idleJobs(jobs)));
    }

    /** A client raises its sequence number by one for each attempt. */
    private static long requestsOf(IdleInstance instance, PoolServiceBlockingStub pools) {
        return pools.getInstance(GetInstanceRequest.newBuilder()
                        .setPool(instance.pool())
                        .setInstanceId(instance.pool())
                        .build())
                .getInstance()
                .getSeq();
    }
}
