/** Commands that take brokers out of service and back: drain, can-stop, rolling restart, removal, the controller. */
package io.tidemark.cli.broker;
