package dev.coordinator.command;

/**
 * Known way in which work can run twice, or lose its data. A command refuses it until the user declares it with {@link
 * AcceptOption}.
 *
 * @param name the value of {@code --accept}: {@code KIND}, or {@code KIND=NAME} for one of several things of a kind
 * @param harm what can happen, as a sentence without its full stop
 * @param alternative what is safe, in the same form
 */
public record Risk(String name, String harm, String alternative) {
    /** The harm, the safe alternative, and then the declaration. */
    public String describe() {
        String word = name.matches("[\\w=/.:@+-]+") ? name : "'" + name.replace("'", "'\\''") + "'";
        return harm + ". " + alternative + ". To accept that, add: --accept " + word;
    }
}
