package dev.coordinator.comparison;

import dev.coordinator.spring.PrimaryOnly;
import dev.coordinator.time.Time;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.GenerationType;
import jakarta.persistence.Id;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.springframework.batch.core.job.Job;
import org.springframework.batch.core.job.builder.JobBuilder;
import org.springframework.batch.core.job.parameters.JobParameters;
import org.springframework.batch.core.launch.JobOperator;
import org.springframework.batch.core.repository.JobRepository;
import org.springframework.batch.core.step.builder.StepBuilder;
import org.springframework.batch.core.step.tasklet.Tasklet;
import org.springframework.batch.infrastructure.repeat.RepeatStatus;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.annotation.Transactional;

/** Application whose methods leave rows in the table {@code event}. Without the starter, Java ignores its annotation. */
@SpringBootApplication
@EnableScheduling
public class ComparedApplication {

    /** With a second for each, the job is long, but ends within the 30 s that Spring waits at a shutdown. */
    static final int BILLS = 15;

    public static void main(String[] arguments) {
        SpringApplication.run(ComparedApplication.class, arguments);
    }

    @Bean
    Job bills(JobRepository records, PlatformTransactionManager transactions, EntityManager entities) {
        Tasklet bill = (step, _) -> {
            entities.persist(new Event("bill"));
            Time.system().sleep(Duration.ofSeconds(1));
            return RepeatStatus.continueIf(step.getStepExecution().getCommitCount() + 1 < BILLS);
        };
        return new JobBuilder("bills", records)
                .start(new StepBuilder("bill", records)
                        .tasklet(bill, transactions)
                        .build())
                .build();
    }

    @Entity(name = "event")
    static class Event {
        @Id
        @GeneratedValue(strategy = GenerationType.IDENTITY)
        long id;

        String name = "";

        Event() {}

        Event(String name) {
            this.name = name;
        }
    }

    @Component
    static class Jobs {
        private final EntityManager entities;
        private final JdbcClient jdbc;
        private final JobOperator operator;
        private final Job bills;

        Jobs(EntityManager entities, JdbcClient jdbc, JobOperator operator, Job bills) {
            this.entities = entities;
            this.jdbc = jdbc;
            this.operator = operator;
            this.bills = bills;
        }

        @Scheduled(fixedDelay = 500)
        @Transactional
        public void unguarded() {
            entities.persist(new Event("unguarded"));
        }

        @Scheduled(fixedDelay = 500)
        @PrimaryOnly
        @Transactional
        public void poll() {
            entities.persist(new Event("poll"));
        }

        @Scheduled(fixedDelay = 1, timeUnit = TimeUnit.HOURS)
        @PrimaryOnly
        @Transactional
        public void hourly() {
            entities.persist(new Event("hourly"));
        }

        @Scheduled(cron = "${nightly}", zone = "UTC")
        @PrimaryOnly
        @Transactional
        public void nightly() {
            entities.persist(new Event("nightly"));
        }

        /** Runs the long job when the test has ordered it. */
        @Scheduled(cron = "* * * * * *")
        @PrimaryOnly
        public void billIfOrdered() throws Exception {
            jdbc.sql("INSERT INTO event (name) VALUES ('cron')").update();
            if (jdbc.sql("DELETE FROM event WHERE name = 'order'").update() > 0) {
                operator.start(bills, new JobParameters());
                jdbc.sql("INSERT INTO event (name) VALUES ('billed')").update();
            }
        }
    }
}
