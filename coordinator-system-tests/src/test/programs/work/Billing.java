import dev.coordinator.client.Epoch;
import dev.coordinator.client.Membership;
import dev.coordinator.spring.CoordinatorAutoConfiguration;
import dev.coordinator.spring.LeaseGrantedEvent;
import dev.coordinator.spring.LeaseLostEvent;
import dev.coordinator.spring.NotPrimaryException;
import dev.coordinator.spring.PrimaryLifecycle;
import dev.coordinator.spring.PrimaryOnly;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.EventListener;
import org.springframework.context.event.SimpleApplicationEventMulticaster;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.concurrent.ThreadPoolTaskExecutor;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionTemplate;

/** Program of the contract for work, with the Spring starter: WAY POOL ENDPOINT [VARIANT]. ../README.md describes it. */
@EnableScheduling
@EnableAsync
public class Billing {

    private static final int MAX_STEPS = 6000;

    public static void main(String[] args) {
        Class<?> way = switch (args[0]) {
            case "bean" -> Consumer.class;
            case "events" -> Listeners.class;
            case "call" -> Call.class;
            case "periodic" -> Periodic.class;
            case "cron" -> Cron.class;
            default -> throw new IllegalArgumentException(args[0]);
        };
        SpringApplicationBuilder application = new SpringApplicationBuilder(
                        Billing.class, Transactions.class, way, CoordinatorAutoConfiguration.class)
                .web(WebApplicationType.NONE)
                .properties("coordinator.pool=" + args[1], "coordinator.endpoints=" + args[2])
                .properties("coordinator.instance-id=a");
        List<String> variants = List.of(args).subList(3, args.length);
        if (variants.contains("rarely")) {
            application.properties("delay=86400000", "cron=@yearly");
        } else if (variants.contains("limited")) {
            application.properties("limit=1s");
        } else if (variants.contains("self-call")) {
            application.sources(SelfCall.class);
        } else if (variants.contains("async-listener")) {
            application.sources(AsyncListener.class);
        }
        try (ConfigurableApplicationContext context = application.run()) {
            event("started");
            if (way == Call.class) {
                new Thread(() -> call(context.getBean(Call.class))).start();
            }
            for (int i = 0; i < MAX_STEPS && !isOrdered("close"); i++) {
                pause();
            }
        }
    }

    @Bean
    ThreadPoolTaskExecutor parts() {
        return new ThreadPoolTaskExecutor();
    }

    static class Consumer implements PrimaryLifecycle {

        @Override
        public void start(Epoch epoch) {
            begin();
        }

        @Override
        public void stop() {
            end();
        }
    }

    static class Listeners {

        @Bean
        static SimpleApplicationEventMulticaster applicationEventMulticaster() {
            SimpleApplicationEventMulticaster multicaster = new SimpleApplicationEventMulticaster();
            multicaster.setTaskExecutor(new SimpleAsyncTaskExecutor());
            return multicaster;
        }

        @EventListener(LeaseGrantedEvent.class)
        void granted() {
            begin();
        }

        @EventListener(LeaseLostEvent.class)
        void lost() {
            end();
        }
    }

    /** A job waits for its part within a transaction, and swallows an interrupt. */
    static class Job {

        @Autowired
        Membership membership;

        @Autowired
        ThreadPoolTaskExecutor parts;

        @Autowired
        Transactions transactions;

        void run(Epoch epoch) {
            new TransactionTemplate(transactions).executeWithoutResult(status -> {
                try {
                    parts.submit(() -> work(() -> membership.stopReason(epoch).isPresent())).get();
                } catch (InterruptedException e) {
                    event("interrupted");
                } catch (ExecutionException e) {
                    throw new IllegalStateException(e);
                }
            });
        }
    }

    static class Call extends Job {

        @PrimaryOnly(maxDuration = "${limit:}")
        void send(Epoch epoch) {
            run(epoch);
        }
    }

    static class Periodic extends Job {

        @Scheduled(fixedDelayString = "${delay:500}")
        @PrimaryOnly(maxDuration = "${limit:}")
        void send(Epoch epoch) {
            run(epoch);
        }
    }

    static class Cron extends Job {

        @Scheduled(cron = "${cron:* * * * * *}")
        @PrimaryOnly(maxDuration = "${limit:}")
        void send(Epoch epoch) {
            run(epoch);
        }
    }

    static class SelfCall {

        @Scheduled(fixedDelay = 1000)
        void tick() {
            send();
        }

        @PrimaryOnly
        void send() {
            event("began");
        }
    }

    static class AsyncListener {

        @Async
        @EventListener(LeaseLostEvent.class)
        void lost() {}
    }

    static class Transactions extends AbstractPlatformTransactionManager {

        @Override
        protected Object doGetTransaction() {
            return this;
        }

        @Override
        protected void doBegin(Object transaction, TransactionDefinition definition) {}

        @Override
        protected void doCommit(DefaultTransactionStatus status) {
            event("committed");
        }

        @Override
        protected void doRollback(DefaultTransactionStatus status) {
            event("rolled back");
        }
    }

    private static void call(Call job) {
        try {
            job.send(null);
            event("caller ran");
        } catch (NotPrimaryException e) {
            event("caller skipped");
        } catch (RuntimeException e) {
            e.printStackTrace();
            event("caller failed");
        }
    }

    private static void begin() {
        event("began");
        for (int i = 0; i < MAX_STEPS && !isOrdered("move"); i++) {
            failIfOrdered();
            pause();
        }
    }

    private static void end() {
        if (isOrdered("move")) {
            work(() -> true);
        }
    }

    private static void work(BooleanSupplier mustStop) {
        event("began");
        boolean wasAsked = false;
        for (int i = 0; i < MAX_STEPS && !isOrdered("finish"); i++) {
            failIfOrdered();
            if (!wasAsked && mustStop.getAsBoolean()) {
                wasAsked = true;
                event("asked");
            }
            pause();
        }
        event("finished");
    }

    private static void failIfOrdered() {
        if (isOrdered("fail")) {
            throw new IllegalStateException("no access with Tr0ub4dor");
        }
    }

    private static boolean isOrdered(String order) {
        return Files.exists(Path.of(order));
    }

    private static void pause() {
        LockSupport.parkNanos(50_000_000);
    }

    private static void event(String text) {
        System.out.println("EVENT " + System.nanoTime() / 1_000_000 + " " + text);
    }
}
