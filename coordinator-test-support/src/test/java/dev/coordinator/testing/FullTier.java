package dev.coordinator.testing;

import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;

/**
 * A test that {@code mvn verify} leaves out, because it waits for timers that it can't control, starts another
 * process, needs an installed tool, or searches for long. Classes named {@code *IT} belong to this tier without the tag.
 */
@Tag("full")
@Inherited
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
public @interface FullTier {

    /** Why the test can't be in the first tier, for example "waits for JRaft's election timer". */
    String value();
}
