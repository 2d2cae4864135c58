/** The client's meters. Only this package uses Micrometer, and it is not loaded unless an application asks for metrics. */
package io.tidemark.client.metrics;
