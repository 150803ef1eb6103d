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
 * Protection against cross-site request forgery: pages of other sites can't read or change anything through the browser of a
 * user who may access this node.
 *
 * <p>The {@code Origin} header names the site whose page has sent a request. It must be the host to which the request
 * was sent. Without TLS that isn't enough: the owner of a domain can point its name to this node (DNS rebinding), so
 * that a page of the attacker seems to belong to this node, and its reads have no {@code Origin}. So the host of every
 * request must be an IP address, a configured name, or a name that can't be registered. A page that changes something
 * needs one of the first two, or {@code localhost}.
 *
 * @param names in lower case, in addition to IP addresses and {@code localhost}
 */
record CsrfProtection(Set<String> names) {

    private static final Set<HttpMethod> READS = Set.of(HttpMethod.GET, HttpMethod.HEAD, HttpMethod.OPTIONS);

    /** @param overTls whether the client has verified a certificate of the host */
    void check(FullHttpRequest request, boolean overTls) throws RequestRejectedException {
        String host = request.headers().get(HttpHeaderNames.HOST, "");
        if (!overTls && !isKnown(name(host)) && canBeRegistered(name(host))) {
            throw rejected(
                    "UNKNOWN_HOST",
                    "without TLS, requests for " + HttpError.quoted(host) + " are allowed only if http.hosts contains "
                            + HttpError.quoted(name(host)));
        }
        String address = request.headers().get(HttpHeaderNames.ORIGIN);
        boolean changesNothing = READS.contains(request.method());
        if (address == null || changesNothing) {
            return;
        }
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

    /** Nobody can register a name without a dot, such as that of a container, nor one below {@code internal}. */
    private static boolean canBeRegistered(String name) {
        return name.contains(".") && !name.endsWith(".internal");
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
