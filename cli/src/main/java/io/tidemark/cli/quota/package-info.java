/** {@code tidemark quota}: the quotas of users, client ids and addresses. */
package io.tidemark.cli.quota;
