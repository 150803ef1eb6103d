package dev.coordinator.spring;

import static dev.coordinator.testing.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.coordinator.client.Epoch;
import dev.coordinator.testing.ManualTime;
import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.mock.web.MockHttpServletResponse;

/** Several threads call a method before the beans of the primary have started. */
@Timeout(180)
final class EarlyCallsTest {

    private final ManualTime time = new ManualTime();
    private final List<String> begun = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Void> mayReturn = new CompletableFuture<>();

    static class Job {

        @PrimaryOnly
        void run(Runnable work) {
            work.run();
        }
    }

    @Test
    void callsThatHaveWaitedKeepTheirDistance() {
        CompletableFuture<Thread> second = new CompletableFuture<>();
        ManualApplications.application(time)
                .withPropertyValues("spring.application.name=billing", "coordinator.enabled=false")
                .withBean(Job.class)
                .withInitializer(context -> context.addApplicationListener(event -> {
                    if (event instanceof ContextRefreshedEvent) {
                        awaitIn(tick(context.getBean(Job.class), "first"), "awaitPreparation");
                        time.advance(Duration.ofSeconds(2));
                        second.complete(tick(context.getBean(Job.class), "second"));
                        awaitIn(second.join(), "awaitPreparation");
                    }
                }))
                .run(context -> {
                    try {
                        await().until(() -> begun.contains("first"));
                        awaitIn(second.join(), "awaitTurn");
                        assertThat(begun).containsExactly("first");

                        long start = time.nanoTime();
                        ManualApplications.advanceUntil(time, () -> begun.contains("second"));
                        assertThat(time.since(start)).isGreaterThanOrEqualTo(Duration.ofSeconds(2));
                    } finally {
                        mayReturn.complete(null);
                    }
                    second.join().join(PATIENCE.toMillis());
                });
    }

    @Test
    void webRequestWaitsForTheListenersOfTheRefreshButNotBehindALateCall() {
        CompletableFuture<Thread> early = new CompletableFuture<>();
        ManualApplications.application(time)
                .withPropertyValues("spring.application.name=billing", "coordinator.enabled=false")
                .withBean(Job.class)
                .withInitializer(context -> context.addApplicationListener(event -> {
                    if (event instanceof ContextRefreshedEvent) {
                        awaitIn(tick(context.getBean(Job.class), "tick"), "awaitPreparation");
                        time.advance(Duration.ofSeconds(2));
                        early.complete(request(context.getBean(Job.class), "early request"));
                        awaitIn(early.join(), "awaitHeldBeans");
                    }
                }))
                .run(context -> {
                    try {
                        assertThat(context).hasNotFailed();
                        await().until(() -> begun.containsAll(List.of("tick", "early request")));

                        request(context.getBean(Job.class), "request").join(PATIENCE.toMillis());
                        assertThat(begun).containsExactlyInAnyOrder("tick", "early request", "request");
                    } finally {
                        mayReturn.complete(null);
                    }
                });
    }

    @Test
    void webRequestDoesNotWaitForABeanThatIsStarting() {
        ManualApplications.application(time)
                .withPropertyValues("spring.application.name=billing", "coordinator.enabled=false")
                .withBean(Job.class)
                .withInitializer(context -> context.getBeanFactory().registerSingleton("bean", new PrimaryLifecycle() {
                    @Override
                    public void start(Epoch epoch) {
                        Thread request = request(context.getBean(Job.class), "request");
                        await().until(() -> !request.isAlive());
                        begun.add("bean");
                    }

                    @Override
                    public void stop() {}
                }))
                .run(context -> assertThat(begun).containsExactly("bean"));
    }

    private Thread request(Job job, String name) {
        HttpServlet servlet = new HttpServlet() {
            @Override
            protected void doPost(HttpServletRequest request, HttpServletResponse response) {
                job.run(() -> begun.add(name));
            }
        };
        FutureTask<Boolean> handled = new FutureTask<>(() -> {
            servlet.service(new MockHttpServletRequest("POST", "/"), new MockHttpServletResponse());
            return true;
        });
        Thread thread = new Thread(handled);
        thread.start();
        return thread;
    }

    private Thread tick(Job job, String name) {
        Thread thread = new Thread(() -> job.run(() -> {
            begun.add(name);
            mayReturn.join();
        }));
        thread.start();
        return thread;
    }

    static void awaitIn(Thread thread, String method) {
        await().until(() -> Stream.of(thread.getStackTrace())
                .anyMatch(frame -> frame.getMethodName().equals(method)));
    }
}
