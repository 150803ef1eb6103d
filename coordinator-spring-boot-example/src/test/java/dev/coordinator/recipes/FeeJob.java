package dev.coordinator.recipes;

import dev.coordinator.spring.PrimaryOnly;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;
import org.springframework.transaction.annotation.Transactional;

/** Job that reads a value and writes a new one, so a late write would undo the work of the next primary. */
@Component
class FeeJob {

    private final JdbcClient jdbc;

    FeeJob(JdbcClient jdbc) {
        this.jdbc = jdbc;
    }

    @Scheduled(fixedDelay = 60_000)
    @PrimaryOnly(fenced = true)
    @Transactional
    public void chargeFee() {
        long cents = jdbc.sql("SELECT cents FROM account").query(Long.class).single();
        jdbc.sql("UPDATE account SET cents = ?").param(cents + 100).update();
    }
}
