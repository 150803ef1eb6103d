package dev.coordinator.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.coordinator.test.TestCluster;
import dev.coordinator.test.TestClusterExtension;
import dev.coordinator.testing.PostgresServer;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** {@link OutboxRelay} on PostgreSQL. */
@Timeout(180)
@Tag("integration")
final class OutboxIT {

    @AutoClose
    private static PostgresServer postgres;

    @RegisterExtension
    final TestCluster cluster = new TestClusterExtension();

    private final Instances instances = new Instances(cluster);
    private final List<String> sent = new ArrayList<>();
    private String rejected = "";

    @BeforeAll
    static void startPostgres() throws Exception {
        postgres = PostgresServer.start();
    }

    @BeforeEach
    void createTables() throws Exception {
        postgres.sql("""
                DROP TABLE IF EXISTS fence, outbox;
                CREATE TABLE fence (pool VARCHAR(253) PRIMARY KEY, epoch BIGINT NOT NULL);
                INSERT INTO fence VALUES ('billing', 0);
                CREATE TABLE outbox (id BIGSERIAL, tx XID8 DEFAULT pg_current_xact_id(), payload TEXT, PRIMARY KEY (tx, id));
                """);
    }

    @AfterEach
    void stop() {
        instances.close();
    }

    @Test
    void rowThatCommitsLateIsSent() throws Exception {
        ConfigurableApplicationContext primary = start("first");
        try (Connection slow = DriverManager.getConnection(postgres.url());
                Statement insert = slow.createStatement()) {
            slow.setAutoCommit(false);
            insert.execute("INSERT INTO outbox (payload) VALUES ('late')");
            add("early");
            relay(primary);

            slow.commit();
        }
        relay(primary);
        relay(primary);

        assertThat(sent).containsExactly("early", "late");
    }

    @Test
    void messageOfAnOlderTransactionFollowsOneThatItHasSeen() throws Exception {
        ConfigurableApplicationContext primary = start("first");
        try (Connection older = DriverManager.getConnection(postgres.url());
                Statement statement = older.createStatement()) {
            older.setAutoCommit(false);
            statement.execute("SELECT pg_current_xact_id()");
            add("paid");
            statement.execute("INSERT INTO outbox (payload) VALUES ('shipped')");
            older.commit();
        }

        relay(primary);

        assertThat(sent).containsExactly("paid", "shipped");
    }

    @ParameterizedTest
    @ValueSource(ints = {200, 250})
    void rowThatCommitsDuringABacklogIsSentAfterIt(int backlog) throws Exception {
        ConfigurableApplicationContext primary = start("first");
        try (Connection slow = DriverManager.getConnection(postgres.url());
                Statement insert = slow.createStatement()) {
            slow.setAutoCommit(false);
            insert.execute("INSERT INTO outbox (payload) VALUES ('late')");
            postgres.sql("INSERT INTO outbox (payload) SELECT generate_series(1, " + backlog + ")");
            relay(primary);
            slow.commit();
        }

        IntStream.range(0, 4).forEach(tick -> relay(primary));

        assertThat(sent).hasSize(backlog + 1).doesNotHaveDuplicates().endsWith("" + backlog, "late");
    }

    @Test
    void nextPrimaryRepeatsOnlyTheUnfinishedBatch() throws Exception {
        ConfigurableApplicationContext first = start("first");
        ConfigurableApplicationContext second = start("second");
        add("a");
        relay(first);
        add("b");
        add("c");
        rejected = "c";
        assertThatThrownBy(() -> relay(first)).hasMessage("the broker is down");
        rejected = "";

        first.close();
        cluster.advance(Duration.ofSeconds(5));
        relay(second);

        assertThat(sent).containsExactly("a", "b", "b", "c");
    }

    @Test
    void formerPrimarySendsNothing() throws Exception {
        ConfigurableApplicationContext first = start("first");
        add("a");
        postgres.sql("UPDATE fence SET epoch = " + Long.MAX_VALUE);

        assertThatThrownBy(() -> relay(first)).hasStackTraceContaining("the fence rejects");

        assertThat(sent).isEmpty();
    }

    private static void add(String payload) throws Exception {
        postgres.sql("INSERT INTO outbox (payload) VALUES ('" + payload + "')");
    }

    /** Like the scheduler, it passes null, which the starter replaces by the epoch. */
    @SuppressWarnings("NullAway")
    private static void relay(ConfigurableApplicationContext instance) {
        instance.getBean(OutboxRelay.class).relay(null);
    }

    private ConfigurableApplicationContext start(String id) {
        OutboxRelay.Broker broker = (number, payload) -> {
            if (payload.equals(rejected)) {
                throw new IllegalStateException("the broker is down");
            }
            sent.add(payload);
        };
        return instances.start(
                id,
                new DriverManagerDataSource(postgres.url()),
                context -> context.registerBean(OutboxRelay.Broker.class, () -> broker),
                OutboxRelay.class);
    }
}
