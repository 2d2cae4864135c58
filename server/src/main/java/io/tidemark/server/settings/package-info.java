/** Settings that do not pass through the controller: those of groups, and this process's log levels. */
package io.tidemark.server.settings;
