package io.tidemark.cli.console.web;

/** What a route returns: a page, which the site puts into its layout, or a finished response. */
public sealed interface Reply permits Page, Response {}
