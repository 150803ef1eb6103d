package dev.coordinator.lease;

/**
 * Name of a pool.
 *
 * @param value 1 to 253 characters of {@code [A-Za-z0-9._:/-]}, no {@code /} at either end
 */
public record PoolName(String value) implements Comparable<PoolName> {

    /** Maximum length. */
    public static final int MAX_CHARACTERS = 253;

    /** @throws IllegalArgumentException with the violated rule */
    public PoolName {
        NameRules.require("a pool name", value, MAX_CHARACTERS);
    }

    @Override
    public int compareTo(PoolName other) {
        return value.compareTo(other.value);
    }

    /** Replaces the generated method, which is slow until the JIT has compiled it; every check-in compares names. */
    @Override
    public boolean equals(Object other) {
        return other instanceof PoolName that && value.equals(that.value);
    }

    @Override
    public int hashCode() {
        return value.hashCode();
    }

    @Override
    public String toString() {
        return value;
    }

    /** Validator of names: characters {@code [A-Za-z0-9._:/-]}, no {@code /} at the start or end. */
    static final class NameRules {

        private NameRules() {}

        static void require(String what, String value, int max) {
            if (value.isEmpty() || value.length() > max) {
                throw new IllegalArgumentException(what + " has 1 to " + max + " characters, not " + value.length());
            }
            if (value.charAt(0) == '/' || value.charAt(value.length() - 1) == '/') {
                throw new IllegalArgumentException(what + " neither begins nor ends with '/': \"" + value + '"');
            }
            for (int i = 0; i < value.length(); i++) {
                if (!allowed(value.charAt(i))) {
                    throw new IllegalArgumentException(
                            what + " consists of [A-Za-z0-9._:/-], but character " + (i + 1) + " is not one of them");
                }
            }
        }

        static boolean allowed(char c) {
            return (c >= 'a' && c <= 'z')
                    || (c >= 'A' && c <= 'Z')
                    || (c >= '0' && c <= '9')
                    || c == '.'
                    || c == '_'
                    || c == ':'
                    || c == '/'
                    || c == '-';
        }
    }
}
