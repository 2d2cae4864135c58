/** The parts that pages share: states, bars, charts and tables. */
package io.tidemark.cli.console.view;
