/** What other modules of a broker need of a log, and users do not. Not part of the API. */
package io.tidemark.core.log.internal;
