package io.tidemark.cli.console.web;

/** The value of a form's field. Unlike other text it keeps its invisible characters, because the browser sends it back. */
public record FieldValue(String text) {}
