/** The audit log: who changed what, and who was refused (docs/audit.md). */
package io.tidemark.server.audit;
