package dev.coordinator.server.tls;

import dev.coordinator.gateway.http.CallerHeaders.PresentedCertificate;
import dev.coordinator.server.auth.AccessControl;
import dev.coordinator.server.auth.AccessControl.AuthenticationResult.Authenticated;
import dev.coordinator.server.auth.Authentication.CallerCredentials;
import dev.coordinator.server.auth.Permission;
import dev.coordinator.server.auth.RequiredPermission;
import dev.coordinator.server.metrics.MetricsRegistry;
import dev.coordinator.testing.ManualTime;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** What an access file permits a client certificate in all pools. */
public final class CertificatePermissions {

    public static final List<Permission> OF_APPLICATIONS =
            List.of(Permission.CHECK_IN, Permission.READ, Permission.SET_LEASE_TTL);

    public static final List<Permission> OF_OPERATORS = List.of(Permission.values());

    private CertificatePermissions() {}

    public static List<Permission> of(Path accessFile, String certificateName) throws IOException {
        var certificate = new PresentedCertificate(List.of(certificateName), Long.MAX_VALUE);
        var result = AccessControl.open(accessFile, new MetricsRegistry("test").access(), new ManualTime())
                .authenticate(new CallerCredentials(Optional.empty(), certificate, false, "127.0.0.1"));
        return Stream.of(Permission.values())
                .filter(permission -> result instanceof Authenticated caller
                        && caller.authentication()
                                .isPermitted(
                                        permission == Permission.CHECK_IN
                                                ? RequiredPermission.checkIn("orders", "a")
                                                : RequiredPermission.ofAllPools(permission)))
                .toList();
    }
}
