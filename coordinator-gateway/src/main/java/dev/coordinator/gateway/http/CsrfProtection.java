package dev.coordinator.gateway.http;

import com.google.rpc.Code;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.util.NetUtil;
import java.util.Locale;
import java.util.Set;

/**
 * Protection against cross-site request forgery: pages of other sites can't change anything through the browser of a
 * user who may access this node.
 *
 * <p>The {@code Origin} header names the site whose page has sent a request. It must be the host to which the request
 * was sent. Without TLS that isn't enough: the owner of a domain can point its name to this node (DNS rebinding), so
 * that a page of the attacker seems to belong to this node. So the host must also be an IP address, {@code localhost},
 * or a configured name.
 */
final class CsrfProtection {

    private final Set<String> names;

    /** @param names in lower case, in addition to IP addresses and {@code localhost} */
    CsrfProtection(Set<String> names) {
        this.names = Set.copyOf(names);
    }

    /** @param overTls whether the client has verified a certificate of the host */
    void check(FullHttpRequest request, boolean overTls) throws RequestRejectedException {
        String address = request.headers().get(HttpHeaderNames.ORIGIN);
        boolean changesNothing =
                request.method().equals(HttpMethod.GET) || request.method().equals(HttpMethod.HEAD);
        if (address == null || changesNothing) {
            return;
        }
        String host = request.headers().get(HttpHeaderNames.HOST, "");
        boolean isItsOwn = address.equals("https://" + host) || (!overTls && address.equals("http://" + host));
        if (!isItsOwn) {
            throw rejected(
                    "OTHER_ORIGIN",
                    "requests from pages of " + HttpError.quoted(address) + " can't change anything here");
        }
        if (!overTls && !isKnown(name(host))) {
            throw rejected(
                    "UNKNOWN_HOST",
                    "requests from pages of " + HttpError.quoted(address) + " are allowed only if http.hosts contains "
                            + HttpError.quoted(name(host)));
        }
    }

    private boolean isKnown(String name) {
        return name.equals("localhost")
                || name.endsWith(".localhost")
                || NetUtil.isValidIpV4Address(name)
                || NetUtil.isValidIpV6Address(name)
                || names.contains(name);
    }

    /** Returns the host without its port, its last dot and the brackets of an IPv6 address. */
    private static String name(String host) {
        int bracket = host.lastIndexOf(']');
        int colon = host.indexOf(':', bracket + 1);
        String name = colon < 0 ? host : host.substring(0, colon);
        String bare = name.startsWith("[") && name.endsWith("]") ? name.substring(1, name.length() - 1) : name;
        return bare.toLowerCase(Locale.ROOT).replaceFirst("\\.$", "");
    }

    private static RequestRejectedException rejected(String reason, String message) {
        return new RequestRejectedException(
                HttpError.of(HttpResponseStatus.FORBIDDEN, Code.PERMISSION_DENIED, reason, message));
    }
}
