/** The assignors that compute target assignments on the server (KIP-848). */
package io.tidemark.groups.assign;
