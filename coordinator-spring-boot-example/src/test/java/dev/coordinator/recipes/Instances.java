package dev.coordinator.recipes;

import dev.coordinator.client.Coordinator;
import dev.coordinator.spring.CoordinatorAutoConfiguration;
import dev.coordinator.test.TestCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.annotation.EnableTransactionManagement;

/** Instances of a Spring Boot application with a database, in this process. Their pool is "billing". */
final class Instances implements AutoCloseable {

    private final TestCluster cluster;
    private final List<ConfigurableApplicationContext> contexts = new ArrayList<>();

    Instances(TestCluster cluster) {
        this.cluster = cluster;
    }

    /** The first instance is primary when this method returns. */
    ConfigurableApplicationContext start(
            String id, DataSource database, Consumer<GenericApplicationContext> beans, Class<?>... components) {
        ConfigurableApplicationContext started = new SpringApplicationBuilder(Database.class)
                .sources(components)
                .sources(CoordinatorAutoConfiguration.class)
                .initializers((GenericApplicationContext context) -> {
                    context.registerBean(Coordinator.class, () -> cluster.client(id));
                    context.registerBean(DataSource.class, () -> database);
                    beans.accept(context);
                })
                .run("--coordinator.instance-id=" + id, "--spring.main.web-application-type=none");
        contexts.add(started);
        cluster.advance(Duration.ofSeconds(1));
        return started;
    }

    /** Runs a job in a thread of its own, as the scheduler does. */
    static CompletableFuture<Void> inBackground(Runnable job) {
        return CompletableFuture.runAsync(job, task -> new Thread(task).start());
    }

    @Override
    public void close() {
        contexts.forEach(ConfigurableApplicationContext::close);
    }

    /** The beans that spring-boot-starter-jdbc declares in an application. */
    @EnableTransactionManagement(proxyTargetClass = true)
    static class Database {

        @Bean
        JdbcClient jdbc(DataSource database) {
            return JdbcClient.create(database);
        }

        @Bean
        JdbcTransactionManager transactions(DataSource database) {
            return new JdbcTransactionManager(database);
        }
    }
}
