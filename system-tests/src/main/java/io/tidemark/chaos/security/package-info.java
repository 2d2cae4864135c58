/** The users and rights of a secure run, and the clients that its brokers must refuse. */
package io.tidemark.chaos.security;
