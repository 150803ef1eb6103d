package dev.coordinator.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.coordinator.client.internal.GrpcChannels;
import dev.coordinator.client.tls.ClientTls;
import dev.coordinator.testing.FullTier;
import dev.coordinator.v1.CheckInRequest;
import dev.coordinator.v1.LeaseServiceGrpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.InsecureServerCredentials;
import io.grpc.ManagedChannel;
import io.grpc.ServerCredentials;
import io.grpc.TlsServerCredentials;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.KeyManagerFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Host names that gRPC rejects work with streams, unary calls and TLS. */
@Timeout(180)
final class GrpcChannelsTest {

    private static final String HOST = "stack_coordinator";
    private static final byte[] EMPTY_SETTINGS_FRAME = {0, 0, 0, 4, 0, 0, 0, 0, 0};

    @TempDir
    Path folder;

    /** In a separate process, because Java reads its hosts file only once. */
    @Test
    @FullTier("starts keytool and another JVM")
    void hostWithAnUnderscoreIsReached() throws Exception {
        Path certificate = folder.resolve("n.crt");
        ServerCredentials tls = selfSigned(certificate);
        Path hosts = Files.writeString(folder.resolve("hosts"), "127.0.0.1 " + HOST + "\n");

        try (FakeNode plain = node(InsecureServerCredentials.create(), true);
                FakeNode stream = node(tls, true);
                FakeNode unary = node(tls, false)) {
            assertThat(run(
                                    Path.of(System.getProperty("java.home"), "bin", "java")
                                            .toString(),
                                    "-Djdk.net.hosts.file=" + hosts,
                                    "-cp",
                                    System.getProperty("java.class.path"),
                                    Joiner.class.getName(),
                                    certificate.toString(),
                                    port(plain),
                                    "tls:" + port(stream),
                                    "tls:" + port(unary))
                            .lines()
                            .filter(line -> line.startsWith("primary ")))
                    .containsExactly("primary 7", "primary 7", "primary 7");
        }
    }

    /** Credentials whose certificate names the host. It is also written to this file. */
    private ServerCredentials selfSigned(Path certificate) throws Exception {
        String password = "password";
        Path store = folder.resolve("n.p12");
        // keytool rejects an underscore in "san=dns:", so this is the encoded extension.
        byte[] name = HOST.getBytes(StandardCharsets.US_ASCII);
        String alternativeName = "2.5.29.17=30%02x82%02x%s"
                .formatted(name.length + 2, name.length, HexFormat.of().formatHex(name));
        String keytool =
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString();
        List<String> keyStore = List.of("-alias", "n", "-keystore", store.toString(), "-storepass", password);
        run(Stream.concat(
                        Stream.of(keytool, "-genkeypair", "-keyalg", "EC", "-dname", "CN=n", "-ext", alternativeName),
                        keyStore.stream())
                .toArray(String[]::new));
        run(Stream.concat(Stream.of(keytool, "-exportcert", "-rfc", "-file", certificate.toString()), keyStore.stream())
                .toArray(String[]::new));
        KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(KeyStore.getInstance(store.toFile(), password.toCharArray()), password.toCharArray());
        return TlsServerCredentials.newBuilder()
                .keyManager(keys.getKeyManagers())
                .build();
    }

    private static FakeNode node(ServerCredentials credentials, boolean streams) throws IOException {
        FakeNode node = new FakeNode(0, credentials);
        node.streams = streams;
        node.script = request -> Optional.of(Scenario.primary(7, 100_000));
        return node;
    }

    private static String port(FakeNode node) {
        return Integer.toString(((TcpEndpoint) node.endpoint()).port());
    }

    private String run(String... command) throws IOException, InterruptedException {
        Path output = folder.resolve("output");
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        if (!process.waitFor(120, TimeUnit.SECONDS)) {
            process.destroyForcibly().waitFor();
        }
        String reported = Files.readString(output);
        assertThat(process.exitValue()).as(reported).isZero();
        return reported;
    }

    /** Becomes primary at each of these ports: {@code CERTIFICATE [tls:]PORT…}. */
    static final class Joiner {

        private Joiner() {}

        public static void main(String[] arguments) throws Exception {
            for (String each : List.of(arguments).subList(1, arguments.length)) {
                CoordinatorBuilder builder =
                        Coordinator.to(Endpoint.parseAll(HOST + ":" + each.substring(each.indexOf(':') + 1)));
                if (each.startsWith("tls:")) {
                    builder.tls(ClientTls.trusting(Path.of(arguments[0])));
                }
                CompletableFuture<Epoch> primary = new CompletableFuture<>();
                try (Coordinator coordinator = builder.connect()) {
                    coordinator.join(Member.of("billing", "billing-1"), new PrimaryListener() {
                        @Override
                        public void onPrimary(Epoch epoch) {
                            primary.complete(epoch);
                        }

                        @Override
                        public void onStandby(StandbyReason reason) {}
                    });
                    System.out.println("primary " + primary.get(60, TimeUnit.SECONDS));
                }
            }
        }
    }

    @Test
    void tlsVerifiesANameWithoutItsLastDot() {
        assertThat(authorityOf("n1.example.:7400")).isEqualTo("n1.example:7400");
        assertThat(authorityOf("node_1.example.:7400")).isEqualTo("node_1.example");
    }

    /** Without its thread, a channel that is still closing logs a panic. */
    @Test
    void theThreadOfAUnixSocketLastsAsLongAsItsChannel() throws IOException {
        Path file = folder.resolve("s");
        Set<Thread> others = unixThreads();
        try (ServerSocketChannel agent = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            agent.bind(UnixDomainSocketAddress.of(file));
            ManagedChannel channel = GrpcChannels.openForCheckIns(
                    Endpoint.parse("unix:" + file), InsecureChannelCredentials.create(), Optional.empty());
            var _ = LeaseServiceGrpc.newFutureStub(channel)
                    .checkIn(CheckInRequest.newBuilder().setPool("last-call").build());
            try (SocketChannel connection = agent.accept()) {
                channel.shutdown();
                connection.write(ByteBuffer.wrap(EMPTY_SETTINGS_FRAME));

                ByteBuffer received = ByteBuffer.allocate(4096);
                while (!new String(received.array(), StandardCharsets.ISO_8859_1).contains("last-call")) {
                    assertThat(connection.read(received)).isPositive();
                }
                channel.shutdownNow();
            }
            await("the end of the thread").until(() -> channel.isTerminated() && others.containsAll(unixThreads()));
        }
    }

    private static Set<Thread> unixThreads() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().startsWith("coordinator-unix"))
                .collect(Collectors.toSet());
    }

    private static String authorityOf(String endpoint) {
        ManagedChannel channel = GrpcChannels.openForCheckIns(
                Endpoint.parse(endpoint), InsecureChannelCredentials.create(), Optional.empty());
        channel.shutdownNow();
        return channel.authority();
    }
}
