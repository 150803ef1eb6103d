package dev.coordinator.cli;

import static java.util.Objects.requireNonNull;

import com.google.common.base.Preconditions;
import com.google.common.collect.ObjectArrays;
import com.google.common.reflect.ClassPath;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import dev.coordinator.cli.Coordctl.SilentLogging;
import dev.coordinator.host.group.GroupRunner;
import dev.coordinator.v1.ClusterServiceGrpc;
import dev.coordinator.v1.LeaseServiceGrpc;
import dev.coordinator.v1.PoolOperationsServiceGrpc;
import dev.coordinator.v1.PoolServiceGrpc;
import io.grpc.InsecureServerCredentials;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.Server;
import io.grpc.ServerCredentials;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.TlsServerCredentials;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ServerCalls;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Warm-up run for a class data sharing (CDS) archive: runs commands in one process against a fake node that fills every
 * field of its responses. Java started with {@code -XX:DumpLoadedClassList} then lists the classes that the commands
 * need. {@code ClassArchiveIT} keeps that list in {@code classes.txt}, from which the archive is written.
 */
final class CliCdsWarmup {

    private static final List<String[]> COMMANDS = List.of(
            new String[] {"status"},
            new String[] {"pools"},
            new String[] {"pool", "p"},
            new String[] {"instances", "p"},
            new String[] {"history", "p"},
            new String[] {"explain", "p"},
            new String[] {"pools", "-o", "json"},
            new String[] {"pause", "p"},
            new String[] {"doctor", "--observe", "1ms"},
            new String[] {"complete", "--", "pool", "p"});

    private static final String PACKAGES_OF_GROUPS = "dev\\.coordinator\\.host\\.(group|service|guard|linux)";

    private static final Duration CRONTAB_TIME = Duration.ofSeconds(8);

    private static final int DEPTH = 4;

    /** Value of every text field: the address of a node, which identifies it, and also a valid name of a pool. */
    private static final String TEXT = "p:1";

    /** Left empty: otherwise lists would have no end. */
    private static final String NEXT_PAGE = "next_page_token";

    private CliCdsWarmup() {}

    public static void main(String[] arguments) throws IOException, InterruptedException {
        SilentLogging.configure();
        Coordctl.startBackgroundTasks(ProcessEnvironment.current());
        Server node = serve(InsecureServerCredentials.create());
        String[] connection = {"--endpoints=127.0.0.1:" + node.getPort()};
        COMMANDS.forEach(command -> run(connection, command));
        node.shutdownNow();
        runOverTls();
        loadClassesOfGroups();
        System.exit(0);
    }

    /** Runs a command, a program and a crontab over TLS, with temporary certificates. */
    private static void runOverTls() throws IOException, InterruptedException {
        Path directory = Files.createTempDirectory("coordctl-training-");
        try {
            new Coordctl(ProcessEnvironment.current())
                    .run("certs", directory.toString(), "--node", "n=127.0.0.1", "--client", "c");
            Server node = serve(TlsServerCredentials.newBuilder()
                    .keyManager(
                            directory.resolve("n.crt").toFile(),
                            directory.resolve("n.key").toFile())
                    .trustManager(directory.resolve("ca.crt").toFile())
                    .clientAuth(TlsServerCredentials.ClientAuth.REQUIRE)
                    .build());
            String endpoints = "--endpoints=127.0.0.1:" + node.getPort();
            String[] connection = {
                endpoints,
                "--ca=" + directory.resolve("ca.crt"),
                "--cert=" + directory.resolve("c.crt"),
                "--key=" + directory.resolve("c.key")
            };
            run(connection, "status");
            int status = run(
                    connection,
                    "run",
                    "--pool=p",
                    "--id=a",
                    "--state-dir=" + directory.resolve("state"),
                    "--",
                    "sleep",
                    "1");
            Preconditions.checkState(status == 0, "run has exited with %s", status);
            startCrontab(connection, directory);
        } finally {
            try (Stream<Path> files = Files.walk(directory)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(file);
                }
            }
        }
    }

    /** It runs until this process ends. */
    private static void startCrontab(String[] connection, Path directory) throws IOException, InterruptedException {
        Path crontab = Files.writeString(directory.resolve("crontab"), "* * * * * * true\n");
        String state = "--state-dir=" + directory.resolve("state");
        Thread.ofPlatform()
                .daemon()
                .start(() -> run(connection, "cron", "--id=a", "--seconds", state, crontab.toString()))
                .join(CRONTAB_TIME);
    }

    /** A group can't run without systemd. A class outside the archive costs each group's process more memory. */
    private static void loadClassesOfGroups() throws IOException {
        ClassPath.from(GroupRunner.class.getClassLoader()).getAllClasses().stream()
                .filter(type -> type.getPackageName().matches(PACKAGES_OF_GROUPS))
                .filter(type -> type.url().getPath().contains("coordctl.jar!"))
                .forEach(type -> {
                    var _ = type.load();
                });
    }

    @CanIgnoreReturnValue
    private static int run(String[] connection, String... command) {
        return new Coordctl(ProcessEnvironment.current()).run(ObjectArrays.concat(connection, command, String.class));
    }

    private static Server serve(ServerCredentials credentials) throws IOException {
        NettyServerBuilder builder =
                NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), credentials);
        List.of(
                        ClusterServiceGrpc.getServiceDescriptor(),
                        LeaseServiceGrpc.getServiceDescriptor(),
                        PoolServiceGrpc.getServiceDescriptor(),
                        PoolOperationsServiceGrpc.getServiceDescriptor())
                .forEach(service -> builder.addService(respondingWithAllFields(service)));
        return builder.directExecutor().build().start();
    }

    private static ServerServiceDefinition respondingWithAllFields(ServiceDescriptor service) {
        ServerServiceDefinition.Builder out = ServerServiceDefinition.builder(service.getName());
        for (MethodDescriptor<?, ?> method : service.getMethods()) {
            if (method.getType() == MethodType.UNARY) {
                addUnaryMethod(out, method);
            } else if (method.equals(LeaseServiceGrpc.getSessionMethod())) {
                out.addMethod(
                        LeaseServiceGrpc.getSessionMethod(), ServerCalls.asyncBidiStreamingCall(WarmupSession::new));
            }
        }
        return out.build();
    }

    private static <Q, A> void addUnaryMethod(ServerServiceDefinition.Builder out, MethodDescriptor<Q, A> method) {
        PrototypeMarshaller<A> marshaller = (PrototypeMarshaller<A>) method.getResponseMarshaller();
        Message empty = (Message) requireNonNull(marshaller.getMessagePrototype());
        A everything =
                marshaller.parse(withAllFields(empty, DEPTH).toByteString().newInput());
        out.addMethod(method, ServerCalls.asyncUnaryCall((request, response) -> {
            response.onNext(everything);
            response.onCompleted();
        }));
    }

    /** Fills every field, nested messages up to this depth: commands print most fields only if they are set. */
    private static Message withAllFields(Message empty, int depth) {
        Message.Builder message = empty.toBuilder();
        for (FieldDescriptor field : empty.getDescriptorForType().getFields()) {
            Optional<Object> value =
                    field.getName().equals(NEXT_PAGE) ? Optional.empty() : value(message, field, depth);
            if (field.isRepeated()) {
                value.ifPresent(one -> message.addRepeatedField(field, one));
            } else {
                value.ifPresent(one -> message.setField(field, one));
            }
        }
        return message.build();
    }

    private static Optional<Object> value(Message.Builder message, FieldDescriptor field, int depth) {
        return switch (field.getJavaType()) {
            case MESSAGE ->
                depth == 0 || field.isMapField()
                        ? Optional.empty()
                        : Optional.of(
                                withAllFields(message.newBuilderForField(field).build(), depth - 1));
            case ENUM -> Optional.of(field.getEnumType().getValues().get(1));
            case STRING -> Optional.of(TEXT);
            case INT -> Optional.of(1);
            case LONG -> Optional.of(field.getName().equals("lease_ttl_ms") ? 120_000L : 1L); // Enough for a program.
            default -> Optional.empty();
        };
    }
}
