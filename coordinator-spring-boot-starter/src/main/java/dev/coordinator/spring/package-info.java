/**
 * Spring Boot starter of Coordinator: runs methods and beans of an application on its primary only.
 *
 * <p>Start with {@link dev.coordinator.spring.PrimaryOnly}. {@code CoordinatorAutoConfiguration} creates the beans, and
 * {@code MethodGuard} decides about each call. {@code JobPools} joins and leaves the pools, an {@code
 * ApplicationTerm} starts and stops the beans of the primary, and {@code JobRegistrar} passes jobs to the client.
 */
@NullMarked
package dev.coordinator.spring;

import org.jspecify.annotations.NullMarked;
