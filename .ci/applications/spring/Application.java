package application;

import dev.coordinator.client.Epoch;
import dev.coordinator.spring.PrimaryOnly;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

/** Prints once per second while this instance is primary. */
@SpringBootApplication
@EnableScheduling
public class Application {

    public static void main(String[] arguments) {
        SpringApplication.run(Application.class, arguments);
    }

    @Component
    static class Job {

        @Scheduled(fixedDelay = 1000)
        @PrimaryOnly
        void run(Epoch epoch) {
            System.out.println("primary epoch=" + epoch.number());
        }
    }
}
