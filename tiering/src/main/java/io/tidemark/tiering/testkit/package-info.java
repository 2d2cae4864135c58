/** Fakes for the tests of several modules and for the simulator. */
package io.tidemark.tiering.testkit;
