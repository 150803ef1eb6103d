/** Names from ShedLock that the starter detects, so that its tests need no ShedLock. */
package net.javacrumbs.shedlock.spring.annotation;
