package io.tidemark.server.plain;

import io.tidemark.model.Endpoint;

/**
 * One way to a broker.
 *
 * @param dialed where to connect
 * @param advertised what the broker's certificate must name
 */
record Route(Endpoint dialed, Endpoint advertised) {}
