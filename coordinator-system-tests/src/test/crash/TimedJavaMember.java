import dev.coordinator.client.Coordinator;
import dev.coordinator.client.CoordinatorBuilder;
import dev.coordinator.client.Endpoint;
import dev.coordinator.client.Member;
import dev.coordinator.client.tls.ClientTls;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;

/** Instance of the crash benchmark, with the Java client. CrashClient.java describes its arguments and its output. */
public final class TimedJavaMember {

    public static void main(String[] arguments) throws IOException {
        CoordinatorBuilder builder = Coordinator.to(Endpoint.parseAll(arguments[2]));
        if (!arguments[3].isEmpty()) {
            builder = builder.tls(ClientTls.trusting(Path.of(arguments[3])));
        }
        Member plain = Member.of(arguments[0], arguments[1]);
        Member member =
                arguments[4].isEmpty() ? plain.endsWithProcess(true) : plain.stateDirectory(Path.of(arguments[4]));
        System.out.println("ready");
        if (System.in.read() < 0) {
            return;
        }

        Coordinator client = builder.closeAtExit(false).connect();
        long joining = System.nanoTime();
        client.join(member).whilePrimary(epoch -> {
            long working = System.nanoTime();
            System.out.println("working " + working + " " + joining + " " + epoch.number());
            try {
                new CountDownLatch(1).await();
            } finally {
                System.out.println("stopped");
            }
        });
        System.in.read();
        System.exit(0);
    }
}
