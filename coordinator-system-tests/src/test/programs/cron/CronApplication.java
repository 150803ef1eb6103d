package application;

import dev.coordinator.client.Epoch;
import dev.coordinator.spring.PrimaryLifecycle;
import dev.coordinator.spring.PrimaryOnly;
import java.time.Instant;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

/** Prints the due time of each run. In each second, one of its methods is due. The starter of 2.0.0 had records for twelve. */
@SpringBootApplication
@EnableScheduling
public class CronApplication {

    private static final int PERIOD = 15;

    public static void main(String[] arguments) {
        SpringApplication.run(CronApplication.class, arguments);
    }

    private static void print(int second) {
        long now = Instant.now().getEpochSecond();
        System.out.println("due " + (now - (now - second) % PERIOD));
    }

    @Component
    static class Jobs {
        @Scheduled(cron = "0/15 * * * * *") @PrimaryOnly void at0() { print(0); }
        @Scheduled(cron = "1/15 * * * * *") @PrimaryOnly void at1() { print(1); }
        @Scheduled(cron = "2/15 * * * * *") @PrimaryOnly void at2() { print(2); }
        @Scheduled(cron = "3/15 * * * * *") @PrimaryOnly void at3() { print(3); }
        @Scheduled(cron = "4/15 * * * * *") @PrimaryOnly void at4() { print(4); }
        @Scheduled(cron = "5/15 * * * * *") @PrimaryOnly void at5() { print(5); }
        @Scheduled(cron = "6/15 * * * * *") @PrimaryOnly void at6() { print(6); }
        @Scheduled(cron = "7/15 * * * * *") @PrimaryOnly void at7() { print(7); }
        @Scheduled(cron = "8/15 * * * * *") @PrimaryOnly void at8() { print(8); }
        @Scheduled(cron = "9/15 * * * * *") @PrimaryOnly void at9() { print(9); }
        @Scheduled(cron = "10/15 * * * * *") @PrimaryOnly void at10() { print(10); }
        @Scheduled(cron = "11/15 * * * * *") @PrimaryOnly void at11() { print(11); }
        @Scheduled(cron = "12/15 * * * * *") @PrimaryOnly void at12() { print(12); }
        @Scheduled(cron = "13/15 * * * * *") @PrimaryOnly void at13() { print(13); }
        @Scheduled(cron = "14/15 * * * * *") @PrimaryOnly void at14() { print(14); }
    }

    /** Its slow stop lets some runs become due in each handover. */
    @Component
    static class Consumer implements PrimaryLifecycle {

        @Override
        public void start(Epoch epoch) {}

        @Override
        public void stop() {
            try {
                Thread.sleep(2500);
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
        }
    }
}
