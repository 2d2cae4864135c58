/** Real connections to sources: their files, TCP, TLS and SASL. The simulator replaces this package. */
package io.tidemark.mirror.net;
