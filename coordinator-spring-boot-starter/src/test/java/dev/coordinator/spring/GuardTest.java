package dev.coordinator.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.coordinator.client.Epoch;
import dev.coordinator.client.Membership;
import dev.coordinator.client.StandbyReason;
import dev.coordinator.testing.ManualTime;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Timer;
import java.util.TimerTask;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import kotlin.coroutines.Continuation;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cache.concurrent.ConcurrentMapCacheManager;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationContextAware;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.PayloadApplicationEvent;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.http.ResponseEntity;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.transaction.event.TransactionalEventListener;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.servlet.mvc.method.annotation.StreamingResponseBody;

/** A {@link PrimaryOnly} method is guarded however Spring calls it, or the application doesn't start. */
@Timeout(120)
final class GuardTest {

    private final List<String> done = new CopyOnWriteArrayList<>();
    private final ManualTime time = new ManualTime();
    private final ApplicationContextRunner application = ManualApplications.application(time)
            .withPropertyValues("spring.application.name=billing", "coordinator.enabled=false")
            .withAllowCircularReferences(true)
            .withBean(Done.class, () -> new Done(done));

    @ParameterizedTest
    @CsvSource({
        "Initializing, init or destroy method",
        "Disposable, init or destroy method",
        "Closeable, init or destroy method",
        "NamedInit, init or destroy method",
        "NamedDestroy, init or destroy method",
        "InferredDestroy, init or destroy method",
        "Injected, to inject a dependency",
        "ContextAware, to inject a dependency",
        "Suspending, a suspend function",
        "CircularListener, circular reference",
        "EpochFromRequest, Inject CurrentEpoch",
        "AsyncRequest, Return a CompletableFuture",
        "AsyncSchedule, remove @Async",
        "AsyncListener, remove @Async",
        "EndListener, Spring calls it only once",
        "ListenerAfterCommit, no caller could learn",
        "StartListener, Spring calls it only once",
        "StreamedResponse, returns before its work has ended",
        "LateResponse, returns before its work has ended"
    })
    void methodThatCannotBeGuardedIsRejected(String bean, String problem) throws ClassNotFoundException {
        application
                .withUserConfiguration(nested(bean))
                .run(context -> assertThat(context)
                        .getFailure()
                        .rootCause()
                        .hasMessageContaining("@PrimaryOnly can't be used on")
                        .hasMessageContaining(problem));
        assertThat(done).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "CallsItself, tick()",
        "CallsItselfInAnInnerClass, start()",
        "CallsItselfInALambda, start()",
        "CallsItselfInADefaultMethod, tick()",
        "CallsItselfThroughAHelper, order()",
        "CallsItselfInAPublicHelper, help()",
        "CallsItselfFromAnotherPool, report()",
        "CallsItselfByReference, start()"
    })
    void classThatBypassesItsOwnGuardIsRejected(String bean, String caller) throws ClassNotFoundException {
        application
                .withUserConfiguration(nested(bean))
                .run(context -> assertThat(context)
                        .getFailure()
                        .rootCause()
                        .hasMessageContaining("Sender.send(")
                        .hasMessageContaining(caller + " calls it on this"));
    }

    @Test
    void callOnThisThatWouldLoseTheFenceIsRejected() {
        application
                .withBean(CallsItselfWithoutTheFence.class)
                .run(context ->
                        assertThat(context).getFailure().rootCause().hasMessageContaining("bill() calls it on this"));
    }

    @Test
    void classMayCallItsGuardedMethodWithinARunOrThroughItsWrapper() {
        application
                .withBean(CallsItselfSafely.class)
                .withBean(InheritsAnUnusedDefaultMethod.class)
                .run(context -> assertThat(context).hasNotFailed());
    }

    @Test
    void finalMethodFindsTheDependenciesOfItsBean() {
        application.withBean(WithFinalMethod.class).run(context -> {
            context.getBean(WithFinalMethod.class).note();
            assertThat(done).containsExactly("noted");
        });
    }

    static class Sender {
        @PrimaryOnly
        void send(String text, long number) {}
    }

    static class CallsItself extends Sender {
        @Scheduled(fixedDelay = 1000)
        void tick() {
            send("at " + hashCode(), hashCode() + 1L);
        }
    }

    static class CallsItselfInAnInnerClass extends Sender {
        void start(Timer timer) {
            timer.schedule(
                    new TimerTask() {
                        @Override
                        public void run() {
                            send("a", 1);
                        }
                    },
                    1000);
        }
    }

    static class CallsItselfInALambda extends Sender {
        void start(Executor executor) {
            executor.execute(() -> send("a", 1));
        }
    }

    interface Ticking {
        @Scheduled(fixedDelay = 1000)
        default void tick() {
            send("a", 1);
        }

        void send(String text, long number);
    }

    static class PublicSender {
        @PrimaryOnly
        public void send(String text, long number) {}
    }

    static class CallsItselfInADefaultMethod extends PublicSender implements Ticking {}

    interface Repeating {
        default void sendTwice() {
            send("a", 1);
            send("a", 2);
        }

        void send(String text, long number);
    }

    static class InheritsAnUnusedDefaultMethod extends PublicSender implements Repeating {}

    static class CallsItselfThroughAHelper extends Sender {
        @PrimaryOnly
        void guarded() {
            help();
        }

        void order() {
            help();
        }

        private void help() {
            send("a", 1);
        }
    }

    static class CallsItselfInAPublicHelper extends Sender {
        @PrimaryOnly
        void guarded() {
            help();
        }

        public void help() {
            send("a", 1);
        }
    }

    static class CallsItselfFromAnotherPool extends Sender {
        @PrimaryOnly(pool = "reports")
        void report() {
            send("a", 1);
        }
    }

    static class CallsItselfWithoutTheFence {
        @PrimaryOnly
        void bill() {
            write();
        }

        @PrimaryOnly(fenced = true)
        void write() {}
    }

    static class CallsItselfByReference extends Sender {
        void start(Map<String, Long> invoices) {
            invoices.forEach(this::send);
        }
    }

    static class CallsItselfSafely extends Sender {
        @PrimaryOnly
        void guarded(List<String> texts) {
            texts.forEach(text -> send(text, 1));
            help();
        }

        void help() {
            send("a", 1);
        }

        @PrimaryOnly(fenced = true)
        void fenced() {
            send("a", 1);
        }

        void throughProvider(ObjectProvider<CallsItselfSafely> self) {
            self.getObject().send("a", 1);
        }

        void throughWrapper(CallsItselfSafely wrapper) {
            wrapper.send(toString(), hashCode());
        }

        void throughWrapperWithBranches(CallsItselfSafely wrapper, boolean rush, long[] cents) {
            compare(this, () -> wrapper.send(rush ? toString() : "b", cents[0]++ * (long) Math.PI));
            (rush ? wrapper : this).send("a", 1);
            wrapper.send(wrapper.equals(this) ? "a" : toString(), hashCode());
        }

        private static void compare(Object bean, Runnable action) {
            if (bean.hashCode() > 0) {
                action.run();
            }
        }

        PrimaryLifecycle asBean() {
            return new PrimaryLifecycle() {
                @Override
                public void start(Epoch epoch) {
                    send("a", 1);
                }

                @Override
                public void stop() {}
            };
        }

        void asJob(Membership membership) {
            membership.schedule("send", "0 3 * * * UTC", () -> send("a", 1));
        }

        @EventListener(LeaseGrantedEvent.class)
        void granted() {
            send("a", 1);
        }
    }

    static class WithFinalMethod extends Sender {
        private final Done done;

        WithFinalMethod(Done done) {
            this.done = done;
        }

        final void note() {
            done.steps().add("noted");
        }
    }

    @Test
    void methodThatOnlyHasTheNameOfADestroyMethodIsAccepted() {
        application.withBean(Migration.class).run(context -> assertThat(context).hasNotFailed());
    }

    @ParameterizedTest
    @ValueSource(classes = {Payer.class, CachingPayer.class})
    void proxyIsPreparedAheadOfTime(Class<?> payer) {
        RuntimeHints hints = new RuntimeHints();
        try (AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext()) {
            context.register(Features.class, payer, CoordinatorAutoConfiguration.class);
            context.refreshForAotProcessing(hints);
        }
        assertThat(hints.reflection().typeHints())
                .anyMatch(hint -> hint.getType().getName().startsWith(payer.getName() + "$$SpringCGLIB"));
    }

    @Test
    void standbyRespondsWith503() throws IOException {
        try (ConfigurableApplicationContext context = new SpringApplicationBuilder(Orders.class)
                .initializers(starting -> starting.getBeanFactory().registerSingleton("time", time))
                .run(
                        "--spring.application.name=billing",
                        "--coordinator.enabled=false",
                        "--server.address=127.0.0.1",
                        "--server.port=0")) {
            List<String> paths = List.of("/take", "/count", "/refresh");
            for (String path : paths) {
                assertThat(status(context, path)).as(path).isEqualTo(200);
            }
            lose(context);
            for (String path : paths) {
                assertThat(status(context, path)).as(path).isEqualTo(503);
            }
        }
    }

    @Test
    void workerKeepsItsProcessAliveUntilItIsClosed() {
        application.withBean(PrimaryOnlyTest.BrokenConsumer.class).run(context -> {
            lose(context);
            assertThat(keepsAlive()).isTrue();
        });
        await().until(() -> !keepsAlive());
        application.run(context ->
                assertThat(keepsAlive()).as("without a PrimaryLifecycle").isFalse());
    }

    private static boolean keepsAlive() {
        return Thread.getAllStackTraces().keySet().stream()
                .anyMatch(thread -> thread.getName().equals("coordinator-keep-alive") && !thread.isDaemon());
    }

    private static int status(ApplicationContext context, String path) throws IOException {
        URI uri = URI.create("http://127.0.0.1:" + context.getEnvironment().getProperty("local.server.port") + path);
        HttpURLConnection connection = (HttpURLConnection) uri.toURL().openConnection(Proxy.NO_PROXY);
        try {
            return connection.getResponseCode();
        } finally {
            connection.disconnect();
        }
    }

    private static void lose(ApplicationContext context) {
        context.getBean(JobPools.class).application().onStandby(StandbyReason.STEP_DOWN);
    }

    private static Class<?> nested(String name) throws ClassNotFoundException {
        return Class.forName(GuardTest.class.getName() + "$" + name);
    }

    record Done(List<String> steps) {}

    @EnableScheduling
    @EnableCaching(proxyTargetClass = true)
    static class Features {
        @Bean
        CacheManager caches() {
            return new ConcurrentMapCacheManager();
        }
    }

    static class Payer {
        private final Done done;

        Payer(Done done) {
            this.done = done;
        }

        @PrimaryOnly
        public void pay() {
            done.steps().add("paid");
        }

        @Scheduled(cron = "* * * * * *")
        @Scheduled(fixedDelay = 5)
        @PrimaryOnly
        public void bill() {
            done.steps().add("billed");
        }
    }

    static class CachingPayer extends Payer {
        CachingPayer(Done done) {
            super(done);
        }

        @CacheEvict(cacheNames = "prices", allEntries = true)
        @PrimaryOnly
        @Override
        public void pay() {
            super.pay();
        }
    }

    static class Migration {
        private final Done done;

        Migration(Done done) {
            this.done = done;
        }

        @PrimaryOnly
        public void migrate() {
            done.steps().add("migrated");
        }

        @PrimaryOnly
        public void shutdown() {}
    }

    static class Initializing implements InitializingBean {
        @PrimaryOnly
        @Override
        public void afterPropertiesSet() {
            throw new AssertionError("it ran");
        }
    }

    static class Injected {
        @Autowired
        @PrimaryOnly
        public void migrate(Done done) {
            done.steps().add("migrated");
        }
    }

    static class ContextAware implements ApplicationContextAware {
        @PrimaryOnly
        @Override
        public void setApplicationContext(ApplicationContext context) {
            context.getBean(Done.class).steps().add("migrated");
        }
    }

    static class Disposable implements DisposableBean {
        @PrimaryOnly
        @Override
        public void destroy() {}
    }

    static class Closeable implements AutoCloseable {
        @PrimaryOnly
        @Override
        public void close() {}
    }

    static class NamedInit {
        @Bean(initMethod = "migrate", destroyMethod = "")
        Migration migration(Done done) {
            return new Migration(done);
        }
    }

    static class NamedDestroy {
        @Bean(destroyMethod = "migrate")
        Migration migration(Done done) {
            return new Migration(done);
        }
    }

    static class InferredDestroy {
        @Bean
        Migration migration(Done done) {
            return new Migration(done);
        }
    }

    static class Suspending {
        @PrimaryOnly
        Object run(Continuation continuation) {
            return continuation;
        }
    }

    static class CircularListener implements ApplicationListener<PayloadApplicationEvent<String>> {
        @Autowired
        void use(CircularListener self) {}

        @PrimaryOnly
        @Override
        public void onApplicationEvent(PayloadApplicationEvent<String> event) {}
    }

    static class EpochFromRequest {
        @GetMapping("/take")
        @PrimaryOnly
        void take(Epoch epoch) {}
    }

    static class AsyncRequest {
        @GetMapping("/take")
        @Async
        @PrimaryOnly
        void take() {}
    }

    static class AsyncSchedule {
        @Async
        @Scheduled(cron = "@daily")
        @PrimaryOnly
        void send() {}
    }

    static class AsyncListener {
        @Async
        @EventListener
        @PrimaryOnly
        CompletableFuture<Void> book(String order) {
            return CompletableFuture.completedFuture(null);
        }
    }

    static class EndListener {
        @EventListener(ContextClosedEvent.class)
        @PrimaryOnly
        void flush() {}
    }

    static class ListenerAfterCommit {
        @TransactionalEventListener
        @PrimaryOnly
        void book(String order) {}
    }

    static class StartListener implements ApplicationListener<ApplicationReadyEvent> {
        @PrimaryOnly
        @Override
        public void onApplicationEvent(ApplicationReadyEvent event) {}
    }

    static class StreamedResponse {
        @GetMapping("/take")
        @PrimaryOnly
        ResponseEntity<StreamingResponseBody> take() {
            return ResponseEntity.ok(out -> out.write(1));
        }
    }

    static class LateResponse {
        @GetMapping("/take")
        @PrimaryOnly
        Callable<String> take() {
            return () -> "late";
        }
    }

    @EnableAutoConfiguration
    @RestController
    static class Orders {
        @GetMapping("/take")
        @PrimaryOnly
        void take() {}

        @GetMapping("/count")
        @PrimaryOnly
        String count() {
            return "0";
        }

        @GetMapping("/refresh")
        @Scheduled(fixedDelay = 3_600_000)
        @PrimaryOnly
        void refresh() {}
    }
}
