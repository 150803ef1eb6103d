package dev.coordinator.cli.bench;

import dev.coordinator.client.Endpoint;
import dev.coordinator.client.TcpEndpoint;
import dev.coordinator.client.tls.ClientTls;
import dev.coordinator.server.tls.TestAuthority;
import dev.coordinator.system.harness.ClusterSpec;
import dev.coordinator.system.harness.NodeCluster;
import dev.coordinator.system.harness.ServerProcess;
import io.grpc.ChannelCredentials;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettySslContextChannelCredentials;
import io.netty.handler.ssl.OpenSslContextOption;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.SSLException;

/** Three nodes of Coordinator and three of etcd, all with default settings and mutual TLS. */
final class ComparedClusters implements AutoCloseable {

    private final NodeCluster own;
    private final EtcdNodes etcd;
    private final ChannelCredentials credentials;

    ComparedClusters(Path folder) throws IOException, InterruptedException {
        own = startOwn(ServerProcess.THIS_RELEASE, folder);
        try {
            credentials = credentials(own.tls());
            etcd = new EtcdNodes(Files.createTempDirectory(folder, "etcd"), Optional.of(own.tls()), Map.of());
        } catch (IOException | RuntimeException failed) {
            own.stop();
            throw failed;
        }
    }

    /** Starts only the nodes of Coordinator, from a built checkout or the root of an installed release. */
    static NodeCluster startOwn(Path release, Path folder) throws IOException, InterruptedException {
        return ownNodes(release).start(Files.createTempDirectory(folder, "nodes"));
    }

    static ClusterSpec ownNodes(Path release) {
        return ClusterSpec.nodes(3)
                .ofRelease(release)
                .withTls(new TestAuthority("An authority"))
                .requiringClientCertificates();
    }

    /**
     * With BoringSSL, and without a check of the nodes' certificates. Otherwise this process would be the slowest part
     * of every measurement. The work of the nodes is the same.
     */
    static SslContext tlsContext(ClientTls tls) throws SSLException {
        ClientTls.Own files = tls.own().orElseThrow();
        return GrpcSslContexts.configure(SslContextBuilder.forClient(), SslProvider.OPENSSL)
                .protocols("TLSv1.3")
                // As Java's own TLS. A post-quantum key exchange would cost more.
                .option(OpenSslContextOption.GROUPS, new String[] {"x25519"})
                .endpointIdentificationAlgorithm(null)
                .trustManager(InsecureTrustManagerFactory.INSTANCE)
                .keyManager(files.certificate().toFile(), files.key().toFile())
                .build();
    }

    static ChannelCredentials credentials(ClientTls tls) throws SSLException {
        return NettySslContextChannelCredentials.create(tlsContext(tls));
    }

    static SiteConnections siteConnections(List<String> addresses, ChannelCredentials credentials) {
        List<TcpEndpoint> nodes = Endpoint.parseAll(String.join(",", addresses)).stream()
                .map(TcpEndpoint.class::cast)
                .toList();
        return new SiteConnections(nodes, credentials, Optional.empty(), Optional.empty());
    }

    NodeCluster own() {
        return own;
    }

    EtcdNodes etcd() {
        return etcd;
    }

    /** Of a client of either cluster. */
    ChannelCredentials credentials() {
        return credentials;
    }

    @Override
    public void close() {
        own.stop();
        etcd.close();
    }
}
