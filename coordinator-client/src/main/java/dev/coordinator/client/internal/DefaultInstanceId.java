package dev.coordinator.client.internal;

import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Id of an instance that has none of its own: a place, two hyphens and six random hex digits. A cordon holds for the place. */
public final class DefaultInstanceId {

    private static final Pattern FORM = Pattern.compile("(.+)--[0-9a-f]{6}");
    private static final int MAX_PLACE = 120;

    private DefaultInstanceId() {}

    public static String draw(String place) {
        return "%s--%06x".formatted(place, new SecureRandom().nextInt(1 << 24));
    }

    public static boolean matches(String id) {
        Matcher parts = FORM.matcher(id);
        return parts.matches() && parts.group(1).equals(placeOf(hostName(), ""));
    }

    /** Returns the host name as part of an id, with a suffix such as {@code ":8080"}. */
    public static String placeOf(String hostName, String suffix) {
        String host = hostName.replaceAll("[^A-Za-z0-9._-]", "-");
        return host.substring(0, Math.min(host.length(), MAX_PLACE - suffix.length())) + suffix;
    }

    /** Java asks the name service, which can be slow or fail, so the kernel comes first. */
    public static String hostName() {
        try {
            String name = Files.readString(Path.of("/proc/sys/kernel/hostname")).strip();
            return name.isEmpty() ? "localhost" : name;
        } catch (IOException notLinux) {
            try {
                return InetAddress.getLocalHost().getHostName();
            } catch (UnknownHostException e) {
                return "localhost";
            }
        }
    }
}
