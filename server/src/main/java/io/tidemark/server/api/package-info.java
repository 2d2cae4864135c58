/**
 * What clients can ask of a broker, as operations on values that every listener shares. Each operation of {@link
 * io.tidemark.server.api.BrokerApi} authorizes its caller first, and then checks ranges and applies caps.
 */
package io.tidemark.server.api;
