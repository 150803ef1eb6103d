package dev.coordinator.recipes;

import static dev.coordinator.recipes.Instances.inBackground;
import static dev.coordinator.recipes.Pause.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.job.internal.JobRecord;
import dev.coordinator.recipes.InvoiceJob.Invoices;
import dev.coordinator.spring.NotPrimaryException;
import dev.coordinator.spring.PrimaryOnly;
import dev.coordinator.test.TestCluster;
import dev.coordinator.test.TestClusterExtension;
import dev.coordinator.testing.PostgresServer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.sql.DataSource;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.provider.jdbctemplate.JdbcTemplateLockProvider;
import net.javacrumbs.shedlock.spring.annotation.EnableSchedulerLock;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.scheduling.annotation.EnableScheduling;

/** Two releases of an application side by side: one with ShedLock only, with both locks, or with Coordinator only. */
@Timeout(180)
@Tag("integration")
final class ShedLockMigrationIT {

    @AutoClose
    private static PostgresServer postgres;

    @RegisterExtension
    final TestCluster cluster = new TestClusterExtension();

    private final Instances instances = new Instances(cluster);
    private final AnnotationConfigApplicationContext oldInstance = new AnnotationConfigApplicationContext();
    private final List<String> senders = new CopyOnWriteArrayList<>();
    private final Pause pause = new Pause();

    @BeforeAll
    static void startPostgres() throws Exception {
        postgres = PostgresServer.start();
    }

    @BeforeEach
    void createTable() throws Exception {
        postgres.sql("""
                DROP TABLE IF EXISTS shedlock;
                CREATE TABLE shedlock (name TEXT PRIMARY KEY, lock_until TIMESTAMP, locked_at TIMESTAMP, locked_by TEXT);
                """);
    }

    @AfterEach
    void stop() {
        pause.resume();
        instances.close();
        oldInstance.close();
    }

    @Test
    void withoutBothLocksOldAndNewInstanceWorkAtOnce() {
        assertThat(sendersWhileTheFirstWorks(withShedLock(), withCoordinator())).containsExactly("old", "new");
    }

    @Test
    void primarySkipsItsRunWhileAnOldInstanceWorks() {
        assertThat(sendersWhileTheFirstWorks(withShedLock(), withBoth())).containsExactly("old");
    }

    @Test
    void oldInstanceSkipsItsRunWhileThePrimaryWorks() {
        assertThat(sendersWhileTheFirstWorks(withBoth(), withShedLock())).containsExactly("both");
    }

    @Test
    void nextReleaseNeedsOnlyTheLease() {
        assertThat(sendersWhileTheFirstWorks(withBoth(), withCoordinator())).containsExactly("both");
    }

    /** Otherwise it would hold that lock for lockAtLeastFor, and no instance would run the job. */
    @Test
    void standbyDoesNotTakeTheOldLock() throws Exception {
        withCoordinator();

        withBoth().run();

        assertThat(senders).isEmpty();
        assertThat(postgres.sql("SELECT * FROM shedlock")).isEmpty();
    }

    /** An old instance may have done that run, and has left no record. */
    @Test
    void runThatIsDueInAFailoverIsReportedAndNotMadeUp() {
        start("first", InvoiceJob.class, ShedLock.class, Scheduling.class);
        start("second", InvoiceJob.class, ShedLock.class, Scheduling.class);
        pause.resume();
        cluster.advance(Duration.ofMinutes(59).plusSeconds(50));

        cluster.crash("first");
        cluster.advance(Duration.ofMinutes(30));

        assertThat(senders).isEmpty();
        String record = cluster.checkpoints("billing").getOrDefault("job/InvoiceJob::sendInvoices", "");
        assertThat(JobRecord.parse(record).orElseThrow().missed().count()).isEqualTo(1);

        cluster.advance(Duration.ofHours(1));
        assertThat(senders).containsExactly("second");
    }

    @ParameterizedTest
    @CsvSource({"2, 1", "40, 0"})
    void runIsMadeUpAfterAnElectionButNotAfterAnOutage(int secondsWithoutNodes, int runs) {
        start("first", InvoiceJob.class, ShedLock.class, Scheduling.class);
        pause.resume();
        cluster.advance(Duration.ofMinutes(59).plusSeconds(58));

        cluster.stopNodes();
        cluster.advance(Duration.ofSeconds(secondsWithoutNodes));
        cluster.startNodes();
        cluster.advance(Duration.ofMinutes(5));

        assertThat(senders).hasSize(runs);
    }

    @EnableScheduling
    static class Scheduling {}

    private List<String> sendersWhileTheFirstWorks(Runnable first, Runnable second) {
        CompletableFuture<Void> working = inBackground(first);
        pause.awaitReached();
        assertThat(inBackground(second)).succeedsWithin(PATIENCE);
        pause.resume();
        assertThat(working).succeedsWithin(PATIENCE);
        return senders;
    }

    private Runnable withShedLock() {
        oldInstance.register(ShedLock.class, OldJob.class);
        oldInstance.registerBean(DataSource.class, ShedLockMigrationIT::database);
        oldInstance.registerBean(Invoices.class, () -> sentBy("old"));
        oldInstance.refresh();
        return oldInstance.getBean(OldJob.class)::sendInvoices;
    }

    private Runnable withBoth() {
        return asTick(start("both", InvoiceJob.class, ShedLock.class, Scheduling.class)::sendInvoices);
    }

    private Runnable withCoordinator() {
        return asTick(start("new", NewJob.class)::sendInvoices);
    }

    /** A standby skips the call of a scheduler, and rejects that of a test. */
    private static Runnable asTick(Runnable job) {
        return () -> {
            try {
                job.run();
            } catch (NotPrimaryException skipped) {
                // The list of senders shows it.
            }
        };
    }

    private <T> T start(String id, Class<T> job, Class<?>... more) {
        return instances
                .start(
                        id,
                        database(),
                        context -> {
                            context.registerBean(job);
                            context.registerBean(Invoices.class, () -> sentBy(id));
                        },
                        more)
                .getBean(job);
    }

    private static DataSource database() {
        return new DriverManagerDataSource(postgres.url());
    }

    /** The first run of a test stops at the pause. */
    private Invoices sentBy(String id) {
        return () -> {
            senders.add(id);
            if (senders.size() == 1) {
                pause.reach();
            }
        };
    }

    @EnableSchedulerLock(defaultLockAtMostFor = "10m")
    static class ShedLock {
        @Bean
        LockProvider locks(DataSource database) {
            return new JdbcTemplateLockProvider(JdbcTemplateLockProvider.Configuration.builder()
                    .withJdbcTemplate(new JdbcTemplate(database))
                    .usingDbTime()
                    .build());
        }
    }

    static class OldJob {
        private final Invoices invoices;

        OldJob(Invoices invoices) {
            this.invoices = invoices;
        }

        @SchedulerLock(name = "invoices")
        public void sendInvoices() {
            invoices.send();
        }
    }

    static class NewJob {
        private final Invoices invoices;

        NewJob(Invoices invoices) {
            this.invoices = invoices;
        }

        @PrimaryOnly
        public void sendInvoices() {
            invoices.send();
        }
    }
}
