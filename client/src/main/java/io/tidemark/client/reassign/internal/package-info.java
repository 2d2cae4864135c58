/** The planner's single steps, for the autopilot. Not part of the API. */
package io.tidemark.client.reassign.internal;
