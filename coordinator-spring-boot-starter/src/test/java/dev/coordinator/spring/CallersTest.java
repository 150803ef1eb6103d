package dev.coordinator.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.coordinator.client.StandbyReason;
import dev.coordinator.testing.ManualTime;
import dev.coordinator.time.Time;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.event.ApplicationStartedEvent;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.PayloadApplicationEvent;
import org.springframework.context.event.ApplicationEventMulticaster;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.context.event.SimpleApplicationEventMulticaster;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.annotation.Order;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** A caller learns that a standby has not run its call. And the listeners of the lease run while it is held. */
@Timeout(180)
final class CallersTest {

    private final ManualTime time = new ManualTime();
    private final List<String> done = new CopyOnWriteArrayList<>();
    private final ApplicationContextRunner application = ManualApplications.application(time)
            .withPropertyValues("spring.application.name=billing", "coordinator.enabled=false")
            .withBean(Ledger.class);

    static class Ledger {

        @PrimaryOnly
        void book() {
            throw new AssertionError("it ran on a standby");
        }
    }

    @EnableScheduling
    static class Orders {

        @EventListener
        @PrimaryOnly
        void placed(String order) {}

        @Scheduled(cron = "@yearly")
        @PrimaryOnly
        void archive() {}
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void publisherOfAnEventLearnsAndTheFirstRefusalIsLogged(CapturedOutput log) {
        application.withBean(Orders.class).run(context -> {
            onStandby(context);

            assertThatThrownBy(() -> context.publishEvent("first")).isInstanceOf(NotPrimaryException.class);
            assertThatThrownBy(() -> context.publishEvent("second")).isInstanceOf(NotPrimaryException.class);

            assertThat(log.getAll()).containsOnlyOnce("Orders.placed() was not run");
        });
    }

    @Test
    void otherCallerOfAScheduledMethodLearns() {
        application.withBean(Orders.class).run(context -> {
            onStandby(context);

            assertThatThrownBy(context.getBean(Orders.class)::archive).isInstanceOf(NotPrimaryException.class);
        });
    }

    record StartListeners(ApplicationContext context) {

        @Order(0)
        @EventListener(ApplicationStartedEvent.class)
        void first() {
            onStandby(context).book();
        }

        @EventListener(AvailabilityChangeEvent.class)
        void last() {
            context.getBean(Ledger.class).book();
        }
    }

    record EndListener(Orders orders, List<String> done) {

        @EventListener(ContextClosedEvent.class)
        void closed() {
            orders.archive();
            done.add("archived");
        }
    }

    @Test
    void listenerOfTheShutdownCanStillCallAGuardedMethod() {
        application
                .withBean(Orders.class)
                .withInitializer(context -> ((GenericApplicationContext) context)
                        .registerBean(EndListener.class, () -> new EndListener(context.getBean(Orders.class), done)))
                .run(context -> assertThat(context).hasNotFailed());

        assertThat(done).containsExactly("archived");
    }

    @Test
    void standbyStartsAlthoughItsRunnersAndListenersCallAGuardedMethod() {
        try (ConfigurableApplicationContext context = new SpringApplicationBuilder(
                        Ledger.class, StartListeners.class, CoordinatorAutoConfiguration.class)
                .web(WebApplicationType.NONE)
                .initializers((GenericApplicationContext beans) -> {
                    beans.registerBean(Time.class, () -> time);
                    beans.registerBean(
                            ApplicationRunner.class,
                            () -> arguments -> beans.getBean(Ledger.class).book());
                })
                .run("--spring.application.name=billing", "--coordinator.enabled=false")) {
            assertThatThrownBy(context.getBean(Ledger.class)::book).isInstanceOf(NotPrimaryException.class);
        }
    }

    @Test
    void listenersOfTheLeaseBypassTheExecutorAndTheErrorHandlerOfAMulticaster() {
        SimpleApplicationEventMulticaster multicaster = new SimpleApplicationEventMulticaster();
        multicaster.setTaskExecutor(task -> {});
        multicaster.setErrorHandler(failure -> {});
        multicaster.addApplicationListener(ApplicationListener.forPayload(payload -> {
            if (payload instanceof LeaseLostEvent) {
                throw new IllegalArgumentException("no connection");
            }
        }));
        multicaster.addApplicationListener(ApplicationListener.forPayload(
                payload -> done.add(payload.getClass().getSimpleName())));
        application
                .withBean("applicationEventMulticaster", ApplicationEventMulticaster.class, () -> multicaster)
                .run(context -> {
                    assertThatThrownBy(() -> onStandby(context)).hasRootCauseMessage("no connection");
                    assertThat(done).containsExactly("LeaseGrantedEvent", "LeaseLostEvent");
                    ManualApplications.close(context, time);
                });
    }

    @ParameterizedTest
    @ValueSource(classes = {AsyncStop.class, AsyncStart.class, AsyncInterface.class})
    void asyncListenerOfTheLeaseIsRejected(Class<?> listener) {
        application
                .withUserConfiguration(listener)
                .run(context -> assertThat(context.getStartupFailure()).hasStackTraceContaining("Remove @Async"));
    }

    private static Ledger onStandby(ApplicationContext context) {
        context.getBean(JobPools.class).application().onStandby(StandbyReason.STEP_DOWN);
        return context.getBean(Ledger.class);
    }

    @EnableAsync
    static class AsyncStop {
        @Async
        @EventListener
        void stop(LeaseLostEvent event) {}
    }

    @EnableAsync
    @Async
    static class AsyncStart {
        @EventListener(LeaseGrantedEvent.class)
        void start() {}
    }

    @EnableAsync(proxyTargetClass = true)
    static class AsyncInterface implements ApplicationListener<PayloadApplicationEvent<LeaseLostEvent>> {
        @Async
        @Override
        public void onApplicationEvent(PayloadApplicationEvent<LeaseLostEvent> event) {}
    }
}
