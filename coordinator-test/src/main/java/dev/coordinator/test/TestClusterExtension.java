package dev.coordinator.test;

import java.util.List;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * {@link TestCluster} for JUnit: closed after each test. If the test has failed, its stack trace shows what happened in
 * the cluster.
 *
 * <pre>{@code
 * @RegisterExtension
 * final TestCluster cluster = new TestClusterExtension();
 * }</pre>
 */
public final class TestClusterExtension extends TestCluster implements AfterEachCallback {

    /** Creates a cluster without pools. */
    public TestClusterExtension() {}

    /** Creates a cluster with this seed for its random numbers; see {@link TestCluster#TestCluster(long)}. */
    public TestClusterExtension(long seed) {
        super(seed);
    }

    @Override
    public void afterEach(ExtensionContext context) {
        context.getExecutionException().ifPresent(failure -> failure.addSuppressed(new Timeline(timeline())));
        close();
    }

    /** Addition to the stack trace of a failure. */
    private static final class Timeline extends Throwable {

        Timeline(List<String> lines) {
            super("this happened in the cluster:\n" + String.join("\n", lines), null, false, false);
        }
    }
}
