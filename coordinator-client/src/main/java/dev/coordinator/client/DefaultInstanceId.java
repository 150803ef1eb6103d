package dev.coordinator.client;

import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Id of an instance that has none of its own: the host name, two hyphens and six random hex digits. */
final class DefaultInstanceId {

    private static final Pattern FORM = Pattern.compile("(.+)--[0-9a-f]{6}");
    private static final int MAX_PLACE = 120;

    private DefaultInstanceId() {}

    static String draw() {
        return "%s--%06x".formatted(placeOf(hostName()), new SecureRandom().nextInt(1 << 24));
    }

    static boolean matches(String id) {
        Matcher parts = FORM.matcher(id);
        return parts.matches() && parts.group(1).equals(placeOf(hostName()));
    }

    static String placeOf(String hostName) {
        String place = hostName.isEmpty() ? "localhost" : hostName.replaceAll("[^A-Za-z0-9._-]", "-");
        return place.substring(0, Math.min(place.length(), MAX_PLACE));
    }

    /** Java asks the name service, which can be slow or fail, so the kernel comes first. */
    private static String hostName() {
        try {
            return Files.readString(Path.of("/proc/sys/kernel/hostname")).strip();
        } catch (IOException notLinux) {
            try {
                return InetAddress.getLocalHost().getHostName();
            } catch (UnknownHostException e) {
                return "";
            }
        }
    }
}
