package dev.coordinator.cli.daemon.startcheck;

import dev.coordinator.cli.daemon.guard.GuardedService;
import java.io.IOException;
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

    @Override
    public boolean isCostly() {
        return true;
    }
}
