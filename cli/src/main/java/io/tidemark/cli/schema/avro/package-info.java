/**
 * Avro to JSON and back. Apache Avro parses schemas and codes numbers. Its datum readers are not used: they allocate what a length claims,
 * and load the classes that a schema names.
 */
package io.tidemark.cli.schema.avro;
