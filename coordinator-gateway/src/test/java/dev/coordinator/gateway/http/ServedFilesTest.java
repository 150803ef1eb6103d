package dev.coordinator.gateway.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorSet;
import com.google.protobuf.DescriptorProtos.MethodDescriptorProto;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * The served descriptions match the routes. After a change of the protos, {@code mvn test -pl coordinator-gateway -am
 * -Dtest=ServedFilesTest -Dsurefire.failIfNoSpecifiedTests=false -Dhttp.files=write} updates them.
 */
final class ServedFilesTest {

    private static final Path RESOURCES = root().resolve("src/main/resources/dev/coordinator/gateway/http");

    @Test
    void openApiDescriptionMatchesTheRoutes() throws IOException {
        assertIsCommitted(
                "openapi.json",
                new OpenApiDocument(ProtoComments.read()).document(RpcRoute.all(), LoadBalancerProbe.ALL));
    }

    @Test
    void thePageHasEveryRoute() throws IOException {
        assertIsCommitted("index.html", ApiHtmlPage.html(RpcRoute.all(), LoadBalancerProbe.ALL, ProtoComments.read()));
    }

    @Test
    void everyUnaryCallHasARoute() throws IOException {
        List<String> routed = RpcRoute.all().stream()
                .map(rpcRoute -> rpcRoute.descriptor().getFullName())
                .toList();
        try (InputStream in = ProtoComments.class.getResourceAsStream("/dev/coordinator/protos.binpb")) {
            for (FileDescriptorProto file : FileDescriptorSet.parseFrom(in).getFileList()) {
                if (file.getPackage().equals("coordinator.v1")) {
                    file.getServiceList()
                            .forEach(service -> assertThat(service.getMethodList().stream()
                                            .filter(method -> !isStream(method))
                                            .map(method ->
                                                    "coordinator.v1." + service.getName() + "." + method.getName()))
                                    .isSubsetOf(routed));
                }
            }
        }
        assertThat(routed).hasSizeGreaterThan(20);
    }

    private static boolean isStream(MethodDescriptorProto method) {
        return method.getClientStreaming() || method.getServerStreaming();
    }

    private static void assertIsCommitted(String name, String content) throws IOException {
        Path file = RESOURCES.resolve(name);
        if ("write".equals(System.getProperty("http.files"))) {
            Files.writeString(file, content);
        }
        assertThat(Files.readString(file)).isEqualTo(content);
    }

    private static Path root() {
        Path here = Path.of("").toAbsolutePath();
        return Files.exists(here.resolve("coordinator-gateway")) ? here.resolve("coordinator-gateway") : here;
    }
}
