package dev.coordinator.system.harness;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;

/** A class named {@code *IT} that {@code mvn verify} runs. Classes named {@code *Test} need no tag for that. */
@Tag("first")
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
public @interface FirstTier {}
