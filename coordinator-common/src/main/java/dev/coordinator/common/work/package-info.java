/** What a host reports about its work. Commands and the findings of nodes read it here, so that their verdicts agree. */
@NullMarked
package dev.coordinator.common.work;

import org.jspecify.annotations.NullMarked;
