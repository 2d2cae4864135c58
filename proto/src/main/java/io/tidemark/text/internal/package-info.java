/** Text handling that the broker, the client and the command line share. Not part of the API. */
package io.tidemark.text.internal;
