package dev.coordinator.server.api.query;

/** Order of names in which a longer number comes later: {@code s-2} before {@code s-10}. */
final class NaturalOrder {

    private NaturalOrder() {}

    static int compare(String one, String other) {
        int common = Math.min(one.length(), other.length());
        int at = 0;
        while (at < common && one.charAt(at) == other.charAt(at)) {
            at++;
        }
        int digits = digitsFrom(one, at);
        int otherDigits = digitsFrom(other, at);
        boolean isInNumbers = (digits > 0 && otherDigits > 0) || (at > 0 && isDigit(one.charAt(at - 1)));
        return isInNumbers && digits != otherDigits ? Integer.compare(digits, otherDigits) : one.compareTo(other);
    }

    private static int digitsFrom(String name, int start) {
        int end = start;
        while (end < name.length() && isDigit(name.charAt(end))) {
            end++;
        }
        return end - start;
    }

    private static boolean isDigit(char character) {
        return character >= '0' && character <= '9';
    }
}
