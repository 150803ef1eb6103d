package dev.coordinator.recipes;

import static dev.coordinator.recipes.Instances.inBackground;
import static dev.coordinator.recipes.Pause.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.coordinator.client.Epoch;
import dev.coordinator.spring.CoordinatorAutoConfiguration;
import dev.coordinator.test.TestCluster;
import dev.coordinator.test.TestClusterExtension;
import dev.coordinator.testing.PostgresServer;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import javax.sql.DataSource;
import org.aopalliance.intercept.MethodInterceptor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.transaction.IllegalTransactionStateException;

/** {@link FeeJob} on PostgreSQL, while its primary is frozen at each step. Each run that commits adds 100 cents. */
@Timeout(180)
@Tag("integration")
final class TransactionalFencingIT {

    private static final String BEFORE_THE_FENCE = "UPDATE fence";
    private static final String AFTER_THE_READ = "UPDATE account";

    @AutoClose
    private static PostgresServer postgres;

    @RegisterExtension
    final TestCluster cluster = new TestClusterExtension();

    private final Instances instances = new Instances(cluster);
    private final Pause pause = new Pause();

    @BeforeAll
    static void startPostgres() throws Exception {
        postgres = PostgresServer.start();
    }

    @BeforeEach
    void createTables() throws Exception {
        postgres.sql("""
                DROP TABLE IF EXISTS fence, account;
                CREATE TABLE fence (pool VARCHAR(253) PRIMARY KEY, epoch BIGINT NOT NULL);
                INSERT INTO fence VALUES ('billing', 0);
                CREATE TABLE account (cents BIGINT NOT NULL);
                INSERT INTO account VALUES (0);
                """);
    }

    @AfterEach
    void stop() {
        pause.resume();
        instances.close();
    }

    @Test
    void scheduledRunWritesFenceAndAccountInOneTransaction() throws Exception {
        start("first", database(), Fence.class, Scheduling.class);

        await().atMost(PATIENCE).until(() -> cents() > 0);

        // xmin is the transaction that wrote the row.
        assertThat(postgres.sql("SELECT epoch, fence.xmin = account.xmin FROM fence, account"))
                .isEqualTo("1|t");
    }

    @Test
    void failedWorkRollsTheFenceBack() throws Exception {
        postgres.sql("ALTER TABLE account ADD CHECK (cents = 0)");

        assertThat(chargeFee(start("first", database(), Fence.class)))
                .failsWithin(PATIENCE)
                .withThrowableThat()
                .withMessageContaining("violates check constraint");

        assertThat(postgres.sql("SELECT epoch FROM fence")).isEqualTo("0");
    }

    @Test
    void fenceFailsOutsideOfATransaction() {
        Fence fence = start("first", database(), Fence.class).getBean(Fence.class);

        assertThatThrownBy(() -> fence.pass(new Epoch(1))).isInstanceOf(IllegalTransactionStateException.class);
    }

    @Test
    void lateTransactionOfAFormerPrimaryIsRejected() throws Exception {
        Runs runs = freezeAndFailOver(pausing(BEFORE_THE_FENCE), Fence.class);
        assertThat(runs.next).succeedsWithin(PATIENCE);

        wake();

        assertThat(runs.late).failsWithin(PATIENCE).withThrowableThat().withMessageContaining("rejects epoch 1");
        assertThat(cents()).isEqualTo(100);
    }

    @Test
    void nextPrimaryWaitsForATransactionThatHasPassedTheFence() throws Exception {
        Runs runs = freezeAndFailOver(pausing(AFTER_THE_READ), Fence.class);
        await().atMost(PATIENCE)
                .until(() -> postgres.sql("SELECT query FROM pg_stat_activity WHERE wait_event_type = 'Lock'")
                        .startsWith("UPDATE fence"));

        wake();

        assertThat(CompletableFuture.allOf(runs.late, runs.next)).succeedsWithin(PATIENCE);
        assertThat(cents()).isEqualTo(200);
    }

    @Test
    void withoutTheFenceTheUpdateOfTheNextPrimaryIsLost() throws Exception {
        Runs runs = freezeAndFailOver(pausing(AFTER_THE_READ), NoFence.class);
        assertThat(runs.next).succeedsWithin(PATIENCE);

        wake();

        assertThat(runs.late).succeedsWithin(PATIENCE);
        assertThat(cents()).as("after two runs").isEqualTo(100);
    }

    @Test
    void timeoutEndsTheTransactionOfAFrozenPrimary() throws Exception {
        DataSource database = intercepted((connection, sql) -> {
            if (sql.startsWith(AFTER_THE_READ)) {
                // Only now, because a slow machine could need longer to get here.
                try (var statement = connection.createStatement()) {
                    statement.execute("SET idle_in_transaction_session_timeout = '100ms'");
                }
                pause.reach();
            }
        });
        Runs runs = freezeAndFailOver(database, Fence.class);
        assertThat(runs.next).succeedsWithin(PATIENCE);

        wake();

        assertThat(runs.late).failsWithin(PATIENCE);
        assertThat(runs.late).isCompletedExceptionally();
        assertThat(postgres.sql("SELECT epoch > 1, cents FROM fence, account")).isEqualTo("t|100");
    }

    @Test
    void jobIsPreparedAheadOfTime() {
        RuntimeHints hints = new RuntimeHints();
        try (AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext()) {
            context.register(
                    Instances.Database.class,
                    Scheduling.class,
                    Fence.class,
                    FeeJob.class,
                    CoordinatorAutoConfiguration.class);
            context.refreshForAotProcessing(hints);
        }

        assertThat(hints.reflection().typeHints())
                .anyMatch(hint -> hint.getType().getName().startsWith(FeeJob.class.getName() + "$$SpringCGLIB"));
    }

    private record Runs(CompletableFuture<Void> late, CompletableFuture<Void> next) {}

    /** Freezes the primary during its run, at the pause. When its lease has ended, the next primary begins a run. */
    private Runs freezeAndFailOver(DataSource ofFirst, Class<? extends Fence> fence) {
        ConfigurableApplicationContext first = start("first", ofFirst, fence);
        ConfigurableApplicationContext second = start("second", database(), fence);
        CompletableFuture<Void> late = chargeFee(first);
        pause.awaitReached();
        cluster.freeze("first");
        cluster.advance(Duration.ofMinutes(3));
        assertThat(cluster.primary("billing")).contains("second");
        return new Runs(late, chargeFee(second));
    }

    /** The job continues before its client notices the end of the lease, because the test's clock stands still. */
    private void wake() {
        pause.resume();
    }

    private ConfigurableApplicationContext start(String id, DataSource database, Class<?>... components) {
        return instances.start(id, database, context -> context.registerBean(FeeJob.class), components);
    }

    /** Like the scheduler, it passes null, which the starter replaces by the epoch. */
    @SuppressWarnings("NullAway")
    private static CompletableFuture<Void> chargeFee(ConfigurableApplicationContext instance) {
        return inBackground(() -> instance.getBean(FeeJob.class).chargeFee(null));
    }

    private static long cents() throws Exception {
        return Long.parseLong(postgres.sql("SELECT cents FROM account"));
    }

    private static DataSource database() {
        return new DriverManagerDataSource(postgres.url());
    }

    private DataSource pausing(String statement) {
        return intercepted((connection, sql) -> {
            if (sql.startsWith(statement)) {
                pause.reach();
            }
        });
    }

    private interface BeforeStatement {
        void accept(Connection connection, String sql) throws SQLException;
    }

    private static DataSource intercepted(BeforeStatement before) {
        return new DriverManagerDataSource(postgres.url()) {
            @Override
            public Connection getConnection() throws SQLException {
                Connection connection = super.getConnection();
                ProxyFactory proxy = new ProxyFactory(Connection.class, (MethodInterceptor) call -> {
                    if (call.getMethod().getName().equals("prepareStatement")) {
                        before.accept(connection, String.valueOf(call.getArguments()[0]));
                    }
                    return call.proceed();
                });
                proxy.setTarget(connection);
                return (Connection) proxy.getProxy();
            }
        };
    }

    @EnableScheduling
    static class Scheduling {}

    static class NoFence extends Fence {
        NoFence(JdbcClient jdbc) {
            super(jdbc);
        }

        @Override
        public void pass(Epoch epoch) {}
    }
}
