/** What brokers read of the controller's nodes. Not part of the API. */
package io.tidemark.coordination.controller.internal;
