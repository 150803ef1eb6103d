package dev.coordinator.system.jobs;

import static dev.coordinator.system.harness.ClusterFixture.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.coordinator.system.harness.ClusterFixture;
import dev.coordinator.system.harness.NodeCluster;
import dev.coordinator.system.jobs.JobJournal.Entry;
import dev.coordinator.system.jobs.JobJournal.Step;
import dev.coordinator.v1.GetHistoryRequest;
import dev.coordinator.v1.GetJobRequest;
import dev.coordinator.v1.GetPoolRequest;
import dev.coordinator.v1.Job;
import dev.coordinator.v1.JobServiceGrpc;
import dev.coordinator.v1.ListInstancesRequest;
import dev.coordinator.v1.NodeRole;
import dev.coordinator.v1.Pool;
import dev.coordinator.v1.PoolOperationsServiceGrpc;
import dev.coordinator.v1.PoolServiceGrpc;
import dev.coordinator.v1.PoolState;
import dev.coordinator.v1.SwitchOverRequest;
import io.grpc.Channel;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Pool with one instance of each {@link JobClient} on three nodes, and the faults that can hit it. Each fault returns when
 * a job has started after it.
 */
final class MixedPool implements AutoCloseable {

    private static final String POOL = "ticks";
    private static final int CHECK_IN_MILLIS = 500;
    private static final int TTL_MILLIS = 3_000;

    /** The start of a node needs many seconds of processor time, so most leaders are only frozen. */
    private static final int LEADER_CHANGES_PER_KILL = 10;

    private static final int ENDED_BY_TERM = 128 + 15;

    record Term(JobClient client, long epoch) {}

    private record Instance(String id, Process process) {}

    private final NodeCluster nodes;
    private final List<ScheduledJob> jobs;
    private final JobJournal journal;
    private final JobReports reports = new JobReports();
    private final Map<JobClient, JobClient.Program> programs = new EnumMap<>(JobClient.class);
    private final Map<JobClient, Instance> instances = new EnumMap<>(JobClient.class);
    private final ScheduledExecutorService reader = Executors.newSingleThreadScheduledExecutor();
    private int launches;
    private int leaderChanges;

    /** The node that this test uses. No fault hits it. */
    private volatile int healthyNode;

    MixedPool(ClusterFixture cluster, List<ScheduledJob> jobs) throws IOException, InterruptedException {
        this.nodes = cluster.nodes();
        this.jobs = jobs;
        this.journal = new JobJournal(cluster.file("journal"));
        nodes.settings(POOL, CHECK_IN_MILLIS, TTL_MILLIS);
        for (JobClient client : JobClient.values()) {
            programs.put(client, client.build(cluster));
        }
        for (JobClient client : JobClient.values()) {
            launch(client);
            awaitLive(client);
        }
        journal.awaitEntry(Step.STARTED, _ -> true);
        // A record lists only ten runs, and a fault can last longer than these.
        var _ = reader.scheduleWithFixedDelay(this::readIfPossible, 0, 2, TimeUnit.SECONDS);
    }

    JobJournal journal() {
        return journal;
    }

    JobReports reports() {
        return reports;
    }

    /** Waits until the pool has a primary, and brings the reports up to date. */
    Term awaitTerm() {
        Pool pool = await("a primary").until(this::read, read -> read.getState() == PoolState.POOL_STATE_HELD);
        JobClient client = instances.keySet().stream()
                .filter(each -> instance(each).id().equals(pool.getPrimary().getInstanceId()))
                .findFirst()
                .orElseThrow();
        return new Term(client, pool.getPrimary().getEpoch());
    }

    boolean hasRunInProgress(Term term) throws IOException {
        List<Step> steps = journal.entries().stream()
                .filter(entry -> entry.epoch() == term.epoch() && entry.step() != Step.WORKING)
                .map(Entry::step)
                .toList();
        long starts = steps.stream().filter(Step.STARTED::equals).count();
        return starts > steps.size() - starts;
    }

    void crash(Term term) throws IOException, InterruptedException {
        Instance primary = instance(term.client());
        primary.process().destroyForcibly().waitFor();
        journal.noteKilled(primary.id());
        launch(term.client());
        awaitRunAfter(term);
    }

    void deploy(Term term) throws IOException, InterruptedException {
        terminate(term.client());
        launch(term.client());
        awaitRunAfter(term);
    }

    void switchOver(Term term, JobClient successor) {
        awaitLive(successor);
        PoolOperationsServiceGrpc.newBlockingStub(channel())
                .switchOver(SwitchOverRequest.newBuilder()
                        .setPool(POOL)
                        .setTo(instance(successor).id())
                        .build());
        awaitRunAfter(term);
    }

    void changeLeader() throws IOException, InterruptedException {
        int leader = nodes.awaitLeader();
        synchronized (this) { // A read must not wait for a frozen node.
            healthyNode = (leader + 1) % 3;
        }
        if (leaderChanges++ % LEADER_CHANGES_PER_KILL == 0) {
            nodes.kill(leader);
            awaitLeaderOtherThan(leader);
            nodes.startMissing();
        } else {
            nodes.process(leader).signal("STOP");
            awaitLeaderOtherThan(leader);
            nodes.process(leader).signal("CONT");
        }
        long endMillis = System.currentTimeMillis();
        journal.awaitEntry(Step.STARTED, start -> start.due() * 1000 > endMillis);
    }

    /** Ends all instances in order, the primary last, and completes the reports. */
    void shutDown() throws InterruptedException {
        JobClient primary = awaitTerm().client();
        for (JobClient client : JobClient.values()) {
            if (client != primary) {
                awaitLive(client);
                terminate(client);
            }
        }
        terminate(primary);
        read();
    }

    @Override
    public void close() {
        reader.shutdownNow();
    }

    private void launch(JobClient client) throws IOException {
        String id = client.id() + "-" + ++launches;
        Process process = Objects.requireNonNull(programs.get(client)).start(POOL, id, journal, jobs);
        instances.put(client, new Instance(id, process));
    }

    private void terminate(JobClient client) throws InterruptedException {
        Instance instance = instance(client);
        assertThat(instance.process().isAlive()).as("%s runs", instance.id()).isTrue();
        instance.process().destroy();
        assertThat(instance.process().waitFor(PATIENCE))
                .as("%s ends", instance.id())
                .isTrue();
        assertThat(instance.process().exitValue())
                .as("exit status of %s", instance.id())
                .isEqualTo(client == JobClient.GO ? 0 : ENDED_BY_TERM);
    }

    private Instance instance(JobClient client) {
        return Objects.requireNonNull(instances.get(client));
    }

    private void awaitLive(JobClient client) {
        String id = instance(client).id();
        ListInstancesRequest request = ListInstancesRequest.newBuilder()
                .setPool(POOL)
                .setPageSize(1_000)
                .build();
        await("a check-in of " + id)
                .until(() ->
                        PoolServiceGrpc.newBlockingStub(channel()).listInstances(request).getInstancesList().stream()
                                .anyMatch(each ->
                                        each.getInstanceId().equals(id) && each.getFresh() && each.getElectable()));
    }

    private void awaitRunAfter(Term term) {
        journal.awaitEntry(Step.STARTED, start -> start.epoch() > term.epoch());
    }

    private void awaitLeaderOtherThan(int node) {
        await("a leader other than node " + node).until(() -> leads((node + 1) % 3) || leads((node + 2) % 3));
    }

    private boolean leads(int node) {
        return nodes.status(node)
                .filter(status -> status.getRole() == NodeRole.NODE_ROLE_LEADER)
                .isPresent();
    }

    private void readIfPossible() {
        try {
            read();
        } catch (StatusRuntimeException failure) {
            System.out.println("JOBS can't read the pool: " + failure);
        }
    }

    private synchronized Pool read() {
        PoolServiceGrpc.PoolServiceBlockingStub pools = PoolServiceGrpc.newBlockingStub(channel());
        Pool pool =
                pools.getPool(GetPoolRequest.newBuilder().setPool(POOL).build()).getPool();
        reports.add(
                jobs.stream().map(this::readJob).toList(),
                pools.getHistory(GetHistoryRequest.newBuilder().setPool(POOL).build())
                        .getChangesList());
        return pool;
    }

    /** Only this call lists the runs. */
    private Job readJob(ScheduledJob job) {
        return JobServiceGrpc.newBlockingStub(channel())
                .getJob(GetJobRequest.newBuilder()
                        .setPool(POOL)
                        .setJob(job.name())
                        .build())
                .getJob();
    }

    private Channel channel() {
        return nodes.channel(healthyNode);
    }
}
