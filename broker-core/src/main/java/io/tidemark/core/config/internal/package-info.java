/** What Tidemark's other modules need of a broker's configuration, and users do not. Not part of the API. */
package io.tidemark.core.config.internal;
