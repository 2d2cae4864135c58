/** JSON Schema. networknt's validator checks values, with its work counted, and without access to anything but the given schemas. */
package io.tidemark.cli.schema.json;
