package dev.coordinator.recipes;

import static dev.coordinator.testing.Timeouts.PATIENCE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.client.Member;
import dev.coordinator.client.Membership;
import dev.coordinator.test.TestCluster;
import dev.coordinator.test.TestClusterExtension;
import dev.coordinator.testing.PostgresServer;
import java.io.InputStream;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Properties;
import java.util.concurrent.CopyOnWriteArrayList;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.quartz.Job;
import org.quartz.JobBuilder;
import org.quartz.JobExecutionContext;
import org.quartz.JobExecutionException;
import org.quartz.Scheduler;
import org.quartz.SchedulerException;
import org.quartz.TriggerBuilder;
import org.quartz.impl.StdSchedulerFactory;
import org.quartz.utils.ConnectionProvider;
import org.quartz.utils.DBConnectionManager;

/** {@link QuartzWork} on PostgreSQL. */
@Timeout(180)
@Tag("integration")
final class QuartzIT {

    private static final List<String> EVENTS = new CopyOnWriteArrayList<>();

    @AutoClose
    private static PostgresServer postgres;

    @RegisterExtension
    final TestCluster cluster = new TestClusterExtension();

    @BeforeAll
    static void createStore() throws Exception {
        postgres = PostgresServer.start();
        try (InputStream tables = Scheduler.class.getResourceAsStream("impl/jdbcjobstore/tables_postgres.sql")) {
            postgres.sql(new String(Objects.requireNonNull(tables).readAllBytes(), UTF_8));
        }
        DBConnectionManager.getInstance().addConnectionProvider("store", new Database());
    }

    @Test
    void aHandoverWaitsForTheRunningJobAndTheNextPrimaryContinuesWithTheStore() throws Exception {
        store("first");
        Membership a = start("a");
        Membership b = start("b");
        cluster.advance(Duration.ofSeconds(1));
        Awaitility.await().atMost(PATIENCE).until(() -> EVENTS.contains("first began in epoch 1"));

        a.release();
        cluster.advance(Duration.ofSeconds(1));
        assertThat(b.isPrimary()).isTrue();
        Awaitility.await().atMost(PATIENCE).until(() -> EVENTS.size() == 4);

        assertThat(EVENTS)
                .containsExactly("first began in epoch 1", "first ended", "second began in epoch 2", "second ended");
    }

    private Membership start(String id) {
        Membership billing = cluster.client(id).join(Member.of("billing", id));
        billing.whilePrimary(new QuartzWork(settings()));
        return billing;
    }

    /** Stores a job that is due now, through a scheduler that is never started. */
    private static void store(String name) throws SchedulerException {
        Scheduler idle = new StdSchedulerFactory(settings()).getScheduler();
        add(idle, name);
        idle.shutdown();
    }

    private static void add(Scheduler scheduler, String name) throws SchedulerException {
        scheduler.scheduleJob(
                JobBuilder.newJob(NotedJob.class).withIdentity(name).build(),
                TriggerBuilder.newTrigger().startNow().build());
    }

    private static Properties settings() {
        Properties settings = new Properties();
        settings.setProperty("org.quartz.scheduler.instanceName", "billing");
        settings.setProperty("org.quartz.threadPool.threadCount", "1");
        settings.setProperty("org.quartz.jobStore.class", "org.quartz.impl.jdbcjobstore.JobStoreTX");
        settings.setProperty(
                "org.quartz.jobStore.driverDelegateClass", "org.quartz.impl.jdbcjobstore.PostgreSQLDelegate");
        settings.setProperty("org.quartz.jobStore.dataSource", "store");
        return settings;
    }

    /** The first job stores a second one, and lasts until its scheduler is asked to stop. */
    public static final class NotedJob implements Job {

        @Override
        public void execute(JobExecutionContext context) throws JobExecutionException {
            String name = context.getJobDetail().getKey().getName();
            Scheduler scheduler = context.getScheduler();
            try {
                if (name.equals("first")) {
                    add(scheduler, "second");
                }
                EVENTS.add(name + " began in epoch " + scheduler.getContext().get("epoch"));
                if (name.equals("first")) {
                    Awaitility.await().atMost(PATIENCE).until(scheduler::isInStandbyMode);
                }
                EVENTS.add(name + " ended");
            } catch (SchedulerException e) {
                throw new JobExecutionException(e);
            }
        }
    }

    private static final class Database implements ConnectionProvider {

        @Override
        public Connection getConnection() throws SQLException {
            return DriverManager.getConnection(postgres.url());
        }

        @Override
        public void initialize() {}

        @Override
        public void shutdown() {}
    }
}
