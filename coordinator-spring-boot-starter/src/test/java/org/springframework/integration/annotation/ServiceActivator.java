package org.springframework.integration.annotation;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;

/** Stand-in for the annotation of Spring Integration, which the starter knows only by its name. */
@Retention(RetentionPolicy.RUNTIME)
public @interface ServiceActivator {}
