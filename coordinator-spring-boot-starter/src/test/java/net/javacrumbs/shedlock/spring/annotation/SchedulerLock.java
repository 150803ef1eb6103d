package net.javacrumbs.shedlock.spring.annotation;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;

/** Stand-in for the annotation of a method that ShedLock guards. */
@Retention(RetentionPolicy.RUNTIME)
public @interface SchedulerLock {}
