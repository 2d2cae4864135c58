/** Makes each file operation of a test fail in turn. Compiled into the tests of the modules that keep files. */
package io.tidemark.sweep;
