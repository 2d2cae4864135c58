/** TLS from PEM files that may be replaced at any time; brokers use it too, so that both ends judge alike. */
package io.tidemark.client.tls;
