/** What instances report about their jobs, and what is requested of them, as messages of the API. */
@NullMarked
package dev.coordinator.server.api.jobreport;

import org.jspecify.annotations.NullMarked;
