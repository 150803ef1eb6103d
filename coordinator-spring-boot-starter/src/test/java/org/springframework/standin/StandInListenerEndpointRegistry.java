package org.springframework.standin;

import org.springframework.context.ApplicationListener;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.event.ContextRefreshedEvent;

/** Like Spring's registries of JMS and Kafka listeners, which start those without auto-start only after the refresh. */
public final class StandInListenerEndpointRegistry
        implements SmartLifecycle, ApplicationListener<ContextRefreshedEvent> {

    private volatile boolean isRefreshed;

    public boolean startsAllListeners() {
        return isRefreshed;
    }

    @Override
    public void onApplicationEvent(ContextRefreshedEvent event) {
        isRefreshed = true;
    }

    @Override
    public void start() {}

    @Override
    public void stop() {}

    @Override
    public boolean isRunning() {
        return false;
    }
}
