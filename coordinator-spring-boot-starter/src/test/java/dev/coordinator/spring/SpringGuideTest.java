package dev.coordinator.spring;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.client.Epoch;
import dev.coordinator.testing.ManualTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.springframework.stereotype.Component;

/** The code on the pages for Spring is that of this test, of the example application, and of the programs with a broker. */
final class SpringGuideTest {

    private static final Path GUIDE = Path.of("../docs/guide/spring.md");
    private static final Path DETAILS = Path.of("../docs/reference/spring-details.md");
    private static final List<Path> SOURCES = List.of(
            Path.of("src/test/java/dev/coordinator/spring"),
            Path.of("../coordinator-spring-boot-example/src/main/java/dev/coordinator/example"),
            Path.of("../coordinator-spring-boot-example/src/test/java/dev/coordinator/example"),
            Path.of("../coordinator-system-tests/src/test/programs/queues"));
    private static final Pattern BLOCK =
            Pattern.compile("(?:<!-- (\\S+): (\\S+) -->\\n)?```java\\n(.*?)^```$", Pattern.DOTALL | Pattern.MULTILINE);

    private final List<String> done = new ArrayList<>();

    // region lifecycle
    @Component
    class InvoiceConsumer implements PrimaryLifecycle {

        @Override
        public void start(Epoch epoch) {
            consumer.start(epoch);
        }

        @Override
        public void stop() {
            consumer.stop(); // returns when it has stopped; then the lease is released
        }
    }
    // endregion

    private final Consumer consumer = new Consumer();

    private final class Consumer {

        void start(Epoch epoch) {
            done.add("start " + epoch);
        }

        void stop() {
            done.add("stop");
        }
    }

    @Test
    void consumerRunsOnThePrimary() {
        ManualApplications.application(new ManualTime())
                .withPropertyValues("spring.application.name=billing", "coordinator.enabled=false")
                .withBean(InvoiceConsumer.class, InvoiceConsumer::new)
                .run(context -> assertThat(context).hasNotFailed());

        assertThat(done).containsExactly("start 1", "stop");
    }

    @Test
    void pageShowsTestedCode() throws IOException {
        Matcher blocks = BLOCK.matcher(Files.readString(GUIDE) + Files.readString(DETAILS));
        int count = 0;
        for (; blocks.find(); count++) {
            assertThat(blocks.group(1))
                    .as("source of the block%n%s", blocks.group(3))
                    .isNotNull();
            assertThat(blocks.group(3)).isEqualTo(region(blocks.group(1), blocks.group(2)));
        }
        assertThat(count).isEqualTo(4);
    }

    private static String region(String file, String name) throws IOException {
        Path source = SOURCES.stream()
                .map(folder -> folder.resolve(file))
                .filter(Files::exists)
                .findFirst()
                .orElseThrow();
        return Files.readString(source)
                .lines()
                .dropWhile(line -> !line.strip().equals("// region " + name))
                .skip(1)
                .takeWhile(line -> !line.strip().equals("// endregion"))
                .collect(joining("\n"))
                .stripIndent()
                .concat("\n");
    }
}
