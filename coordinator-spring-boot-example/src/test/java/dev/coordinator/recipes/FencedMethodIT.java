package dev.coordinator.recipes;

import static dev.coordinator.recipes.Instances.inBackground;
import static dev.coordinator.recipes.Pause.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.springframework.transaction.TransactionDefinition.ISOLATION_REPEATABLE_READ;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_NESTED;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_NOT_SUPPORTED;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_REQUIRED;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_REQUIRES_NEW;

import com.zaxxer.hikari.HikariDataSource;
import dev.coordinator.spring.CoordinatorAutoConfiguration;
import dev.coordinator.spring.PrimaryOnly;
import dev.coordinator.test.TestCluster;
import dev.coordinator.test.TestClusterExtension;
import dev.coordinator.testing.PostgresServer;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.GenerationType;
import jakarta.persistence.Id;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.aopalliance.intercept.MethodInterceptor;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Primary;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** {@code @PrimaryOnly(fenced = true)} on both databases, while the primary is frozen at each step. */
@Timeout(180)
@Tag("integration")
@ParameterizedClass
@ValueSource(strings = {"PostgreSQL", "MariaDB"})
final class FencedMethodIT {

    private static final String CREATE = "CREATE TABLE fence (pool VARCHAR(253) PRIMARY KEY, epoch BIGINT NOT NULL)";

    @AutoClose
    private static PostgresServer postgres;

    @AutoClose
    private static MariaDbServer mariaDb;

    @RegisterExtension
    final TestCluster cluster = new TestClusterExtension();

    private final Instances instances = new Instances(cluster);
    private final Pause pause = new Pause();
    private final boolean isPostgres;
    private final String url;
    private final JdbcTemplate outside;

    FencedMethodIT(String database) {
        isPostgres = database.equals("PostgreSQL");
        url = isPostgres ? postgres.url() : mariaDb.url();
        outside = new JdbcTemplate(new DriverManagerDataSource(url));
    }

    @BeforeAll
    static void startServers(@TempDir Path folder) throws Exception {
        postgres = PostgresServer.start();
        mariaDb = MariaDbServer.start(folder);
    }

    @BeforeEach
    void createTables() {
        outside.execute("DROP TABLE IF EXISTS fence, entry, account");
        outside.execute(CREATE);
        outside.execute("CREATE TABLE entry (id SERIAL PRIMARY KEY, name VARCHAR(20))");
    }

    @AfterEach
    void stop() {
        pause.resume();
        instances.close();
    }

    enum Write {
        TRANSACTION,
        REPEATABLE_READ,
        REQUIRES_NEW,
        NOT_SUPPORTED,
        NO_TRANSACTION,
        COMMIT_BY_AUTO_COMMIT,
        JPA,
        JPA_REQUIRES_NEW
    }

    /** The frozen call has its connection, and has passed the claim. The next primary doesn't wait for it. */
    @ParameterizedTest
    @EnumSource
    void frozenPrimaryThatWakesUpWritesNothing(Write way) {
        Class<?>[] beans = way.name().startsWith("JPA") ? new Class<?>[] {Jpa.class} : new Class<?>[0];
        Instance first = start("first", pausingAt("prepareStatement", "into entry"), beans);
        Instance second = start("second", pool(), beans);
        CompletableFuture<Void> late = inBackground(() -> first.fenced(() -> first.write(way, "late")));
        failOverAtThePause();
        second.fenced(() -> second.write(way, "next"));

        pause.resume();

        assertRejected(late);
        assertThat(entries()).containsExactly("next");
    }

    @Test
    void withoutTheFenceTheSamePrimaryWrites() {
        Instance first = start("first", pausingAt("prepareStatement", "into entry"));
        Instance second = start("second", pool());
        CompletableFuture<Void> late = inBackground(
                () -> first.context.getBean(Calls.class).unfenced(() -> first.write(Write.TRANSACTION, "late")));
        failOverAtThePause();
        second.fenced(() -> second.insert("next"));

        pause.resume();

        assertThat(late).succeedsWithin(PATIENCE);
        assertThat(entries()).containsExactly("next", "late");
    }

    @Test
    void nextPrimaryClaimsBeforeItReads() {
        Instance first = start("first", pool());
        Instance second = start("second", pool());
        CompletableFuture<Void> late = inBackground(() -> first.fenced(() -> first.in(PROPAGATION_REQUIRED, () -> {
            first.insert("late");
            pause.reach();
        })));
        failOverAtThePause();
        second.fenced(() -> second.in(
                settings -> settings.setReadOnly(true), () -> second.jdbc().queryForList("SELECT * FROM entry")));

        pause.resume();

        assertRejected(late);
        assertThat(entries()).isEmpty();
    }

    @Test
    void databaseEndsAPrimaryThatFreezesBetweenTheCheckAndItsCommit() {
        Instance first = start("first", pausingAt("commit", ""));
        Instance second = start("second", pool());
        CompletableFuture<Void> late = inBackground(() -> first.fenced(() -> first.write(Write.TRANSACTION, "late")));
        failOverAtThePause();
        second.fenced(() -> second.insert("next"));

        pause.resume();

        assertThat(late).failsWithin(PATIENCE);
        assertThat(late).isCompletedExceptionally();
        assertThat(entries()).containsExactly("next");
    }

    @Test
    void longJobBlocksNeitherItsInnerTransactionsNorOtherJobs() {
        Instance primary = start("first", pool());
        CompletableFuture<Void> job = inBackground(() -> primary.fenced(() -> primary.in(PROPAGATION_REQUIRED, () -> {
            primary.insert("outer");
            primary.in(PROPAGATION_REQUIRES_NEW, () -> primary.fenced(() -> primary.insert("inner")));
            assertThatThrownBy(() -> primary.in(PROPAGATION_NESTED, () -> primary.insert("x".repeat(21))))
                    .hasMessageContaining("too long");
            pause.reach();
        })));
        pause.awaitReached();

        primary.fenced(() -> primary.write(Write.TRANSACTION, "other"));

        assertThat(entries()).containsExactly("inner", "other");
        pause.resume();
        assertThat(job).succeedsWithin(PATIENCE);
        assertThat(entries()).containsExactly("outer", "inner", "other");
    }

    @Test
    void oneConnectionIsEnoughAndKeepsItsSettings() {
        HikariDataSource pool = pool();
        pool.setMaximumPoolSize(1);
        Instance primary = start("first", pool, Lazily.class);

        primary.fenced(() -> {
            assertThatThrownBy(() -> primary.insert("x".repeat(21))).hasMessageContaining("too long");
            primary.insert("a");
            primary.write(Write.TRANSACTION, "b");
            JdbcTemplate rowByRow = primary.jdbc();
            rowByRow.setFetchSize(1);
            assertThat(rowByRow.queryForList("SELECT * FROM entry")).hasSize(2);
        });

        String timeout = isPostgres ? "SHOW idle_in_transaction_session_timeout" : "SELECT @@idle_transaction_timeout";
        assertThat(primary.jdbc().queryForObject(timeout, String.class)).isEqualTo("0");
        assertThat(primary.context.getBean(HikariDataSource.class).getMaximumPoolSize())
                .isEqualTo(1);
    }

    @Test
    void missingTableIsAnErrorWithItsStatement() {
        outside.execute("DROP TABLE fence");
        outside.execute("CREATE TABLE account (cents BIGINT NOT NULL)");
        outside.execute("INSERT INTO account VALUES (0)");
        FeeJob job = start("first", pool(), FeeJob.class).context.getBean(FeeJob.class);

        assertThat(catchThrowable(job::chargeFee)).rootCause().hasMessageEndingWith(CREATE);

        outside.execute(CREATE);
        job.chargeFee();
        assertThat(outside.queryForObject("SELECT cents FROM account", Long.class))
                .isEqualTo(100);
    }

    @Test
    void transactionOfAnUnfencedCallerIsRefused() {
        Instance primary = start("first", pool());

        assertThatThrownBy(() -> primary.in(PROPAGATION_REQUIRED, () -> primary.fenced(() -> primary.insert("a"))))
                .hasMessageContaining("its caller has a transaction");

        assertThat(entries()).isEmpty();
    }

    @Test
    void applicationWithoutAFencedMethodKeepsItsDataSource() {
        DataSource pool = pool();

        assertThat(instances.start("first", pool, _ -> {}).getBean(DataSource.class))
                .isSameAs(pool);
    }

    @Test
    void wrappersArePreparedAheadOfTime() {
        RuntimeHints hints = new RuntimeHints();
        try (AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext()) {
            context.register(
                    Instances.Database.class, HikariDataSource.class, FeeJob.class, CoordinatorAutoConfiguration.class);
            context.refreshForAotProcessing(hints);
        }

        assertThat(hints.reflection().typeHints().map(hint -> hint.getType().getName()))
                .anyMatch(name -> name.startsWith(FeeJob.class.getName() + "$$SpringCGLIB"))
                .anyMatch(name -> name.startsWith(HikariDataSource.class.getName() + "$$SpringCGLIB"));
    }

    /** The frozen thread will continue before its client notices the end of the lease, because the clock stands still. */
    private void failOverAtThePause() {
        pause.awaitReached();
        cluster.freeze("first");
        cluster.advance(Duration.ofMinutes(3));
        assertThat(cluster.primary("billing")).contains("second");
    }

    private static void assertRejected(CompletableFuture<Void> call) {
        assertThat(call).failsWithin(PATIENCE).withThrowableThat().withStackTraceContaining("the fence rejects epoch");
    }

    private List<@Nullable String> entries() {
        return outside.queryForList("SELECT name FROM entry ORDER BY id", String.class);
    }

    private Instance start(String id, DataSource database, Class<?>... components) {
        return new Instance(instances.start(id, database, context -> context.registerBean(Calls.class), components));
    }

    private HikariDataSource pool() {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(url);
        pool.setMinimumIdle(0);
        return pool;
    }

    /** Returns a pool whose connections pause at this method, if its arguments contain the text. */
    private DataSource pausingAt(String method, String text) {
        HikariDataSource pool = pool();
        pool.setDataSource(new DriverManagerDataSource(url) {
            @Override
            public Connection getConnection() throws SQLException {
                ProxyFactory proxy = new ProxyFactory(Connection.class, (MethodInterceptor) call -> {
                    if (call.getMethod().getName().equals(method)
                            && Arrays.toString(call.getArguments()).contains(text)) {
                        pause.reach();
                    }
                    return call.proceed();
                });
                proxy.setTarget(super.getConnection());
                return (Connection) proxy.getProxy();
            }
        });
        return pool;
    }

    private record Instance(ConfigurableApplicationContext context) {

        void fenced(Runnable work) {
            context.getBean(Calls.class).fenced(work);
        }

        void write(Write way, String name) {
            Runnable insert = () -> insert(name);
            Runnable persist = () -> SharedEntityManagerCreator.createSharedEntityManager(
                            context.getBean(EntityManagerFactory.class))
                    .persist(new Entry(name));
            switch (way) {
                case TRANSACTION -> in(PROPAGATION_REQUIRED, insert);
                case REPEATABLE_READ -> in(settings -> settings.setIsolationLevel(ISOLATION_REPEATABLE_READ), insert);
                case REQUIRES_NEW -> in(PROPAGATION_REQUIRED, () -> in(PROPAGATION_REQUIRES_NEW, insert));
                case NOT_SUPPORTED -> in(PROPAGATION_REQUIRED, () -> in(PROPAGATION_NOT_SUPPORTED, insert));
                case NO_TRANSACTION -> insert.run();
                case COMMIT_BY_AUTO_COMMIT ->
                    jdbc().execute((Connection connection) -> {
                        connection.setAutoCommit(false);
                        try (var statement = connection.prepareStatement("insert into entry (name) values (?)")) {
                            statement.setString(1, name);
                            statement.execute();
                        }
                        connection.setAutoCommit(true);
                        return true;
                    });
                case JPA -> in(PROPAGATION_REQUIRED, persist);
                case JPA_REQUIRES_NEW -> in(PROPAGATION_REQUIRED, () -> in(PROPAGATION_REQUIRES_NEW, persist));
            }
        }

        void insert(String name) {
            jdbc().update("insert into entry (name) values (?)", name);
        }

        JdbcTemplate jdbc() {
            return new JdbcTemplate(context.getBean(DataSource.class));
        }

        void in(int propagation, Runnable work) {
            in(settings -> settings.setPropagationBehavior(propagation), work);
        }

        void in(Consumer<TransactionTemplate> settings, Runnable work) {
            TransactionTemplate transaction =
                    new TransactionTemplate(context.getBean(PlatformTransactionManager.class));
            settings.accept(transaction);
            transaction.executeWithoutResult(_ -> work.run());
        }
    }

    static class Calls {
        @PrimaryOnly(fenced = true)
        void fenced(Runnable work) {
            work.run();
        }

        @PrimaryOnly
        void unfenced(Runnable work) {
            work.run();
        }
    }

    /** A second bean, which passes on the connections of the first. */
    static class Lazily {
        @Bean
        @Primary
        DataSource lazily(DataSource pool) {
            return new LazyConnectionDataSourceProxy(pool);
        }
    }

    static class Jpa {
        @Bean
        LocalContainerEntityManagerFactoryBean entities(DataSource database) {
            LocalContainerEntityManagerFactoryBean factory = new LocalContainerEntityManagerFactoryBean();
            factory.setDataSource(database);
            factory.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
            factory.setManagedTypes(PersistenceManagedTypes.of(Entry.class.getName()));
            return factory;
        }

        @Bean
        @Primary
        JpaTransactionManager jpaTransactions(EntityManagerFactory entities) {
            return new JpaTransactionManager(entities);
        }
    }

    @Entity(name = "entry")
    static class Entry {
        @Id
        @GeneratedValue(strategy = GenerationType.IDENTITY)
        long id;

        String name = "";

        Entry() {}

        Entry(String name) {
            this.name = name;
        }
    }
}
