/**
 * The diagnosis of a cluster: problems and remedies.
 *
 * <p>A {@code ClusterInspector} collects {@code InspectionData}. The checks use nothing else, so tests can check any
 * data.
 *
 * <p><b>May import</b> {@code command}, {@code connection}, {@code cluster}, {@code pool} and {@code text}.
 */
@NullMarked
package dev.coordinator.cli.doctor;

import org.jspecify.annotations.NullMarked;
