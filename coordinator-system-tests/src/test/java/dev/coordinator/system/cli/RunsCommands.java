package dev.coordinator.system.cli;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * The commands of coordctl that a test covers. {@link CommandTerminal} checks that the test runs them, and
 * {@link EveryCommandTest} that each command has such a test.
 */
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@interface RunsCommands {

    /** Without options, for example {@code pool set}. */
    String[] value();
}
