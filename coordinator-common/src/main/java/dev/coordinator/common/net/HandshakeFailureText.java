package dev.coordinator.common.net;

import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reason of a failed TLS handshake, in words. BoringSSL reports a code, or leaves the reason to a cause. */
public final class HandshakeFailureText {

    private static final Pattern CODE = Pattern.compile("OPENSSL_internal:(\\w+)");
    private static final String SEE_CAUSE = "General OpenSslEngine problem";

    private HandshakeFailureText() {}

    public static String of(Throwable failure) {
        String message = failure.getMessage();
        Throwable cause = failure.getCause();
        if (message == null) {
            return "it closed the connection during the handshake";
        }
        if (cause != null && (message.equals(SEE_CAUSE) || message.endsWith("CERTIFICATE_VERIFY_FAILED"))) {
            return String.valueOf(cause.getMessage());
        }
        Matcher code = CODE.matcher(message);
        return code.find() ? code.group(1).toLowerCase(Locale.ROOT).replace('_', ' ') : message;
    }
}
