package dev.coordinator.cli.daemon.startcheck;

import dev.coordinator.cli.daemon.guard.GuardedService;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;

/** The need for a service or container that is safe, and has its gate. */
public record ServiceNeed(GuardedService service) implements StartNeed {

    @Override
    public Optional<String> obstacle() {
        try {
            service.inspect();
            return service.service().doubts().stream().findFirst();
        } catch (IOException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    @Override
    public String subject() {
        return service.subject();
    }

    /** It runs several commands for each member. On a busy host, a project alone takes seconds. */
    @Override
    public Duration timeout() {
        return Duration.ofSeconds(30);
    }

    @Override
    public boolean isCostly() {
        return true;
    }
}
