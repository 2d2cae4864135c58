/** What the schema formats share. Each format has a package below this one; all are pure, and trust neither schemas nor records. */
package io.tidemark.cli.schema;
