/** Turns keys and values into JSON and back, for the commands and the console alike: by a registry, a schema file, or a simple type. */
package io.tidemark.cli.serde;
