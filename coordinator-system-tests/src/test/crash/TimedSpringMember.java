import dev.coordinator.client.Epoch;
import dev.coordinator.spring.CoordinatorAutoConfiguration;
import dev.coordinator.spring.CoordinatorProperties;
import dev.coordinator.spring.PrimaryLifecycle;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;
import org.apache.commons.logging.LogFactory;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.core.env.MapPropertySource;

/** Instance of the crash benchmark, with the Spring starter. CrashClient.java describes its arguments and its output. */
public final class TimedSpringMember implements PrimaryLifecycle {

    private static volatile long joining;

    public static void main(String[] arguments) {
        Map<String, Object> properties = Map.of(
                "coordinator.pool", arguments[0],
                "coordinator.instance-id", arguments[1],
                "coordinator.endpoints", arguments[2],
                "coordinator.tls.ca", arguments[3],
                "coordinator.state-dir", arguments[4],
                "coordinator.ends-with-process", arguments[4].isEmpty());
        // A bare context starts sooner than SpringApplication, which does nothing between the join and the work.
        AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
        context.getEnvironment().getPropertySources().addFirst(new MapPropertySource("arguments", properties));
        context.register(CoordinatorAutoConfiguration.class, TimedSpringMember.class, Pause.class, JoinClock.class);
        LogFactory.getLog(TimedSpringMember.class).info("starting"); // Like every application, it has logged before.
        context.refresh();
        awaitInput();
    }

    @Override
    public void start(Epoch epoch) {
        long working = System.nanoTime();
        System.out.println("working " + working + " " + joining + " " + epoch.number());
    }

    @Override
    public void stop() {
        System.out.println("stopped");
    }

    private static void awaitInput() {
        try {
            if (System.in.read() < 0) {
                System.exit(0);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Pause of the start before the client is created, which needs these properties. */
    static final class Pause implements BeanPostProcessor {

        @Override
        public Object postProcessAfterInitialization(Object bean, String name) {
            if (bean instanceof CoordinatorProperties) {
                System.out.println("ready");
                awaitInput();
            }
            return bean;
        }
    }

    /** Bean that starts just before the starter joins the pool, which it does in the last phase. */
    static final class JoinClock implements SmartLifecycle {

        @Override
        public int getPhase() {
            return Integer.MAX_VALUE - 1;
        }

        @Override
        public void start() {
            joining = System.nanoTime();
        }

        @Override
        public void stop() {}

        @Override
        public boolean isRunning() {
            return false;
        }
    }
}
