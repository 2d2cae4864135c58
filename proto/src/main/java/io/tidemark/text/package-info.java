/** Text that people write: files as their editors save them. */
package io.tidemark.text;
