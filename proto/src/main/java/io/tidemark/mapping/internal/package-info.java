/** Maps values that only brokers use. Not part of the API. */
package io.tidemark.mapping.internal;
