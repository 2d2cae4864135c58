package io.tidemark.cli.console.site;

import io.tidemark.cli.console.change.Changes;
import io.tidemark.cli.console.change.CommandRunner;
import io.tidemark.cli.console.sample.Bootstrap;
import io.tidemark.cli.console.sample.ClusterWatch;
import io.tidemark.cli.console.sample.Sampling;
import io.tidemark.cli.console.web.Routes;
import io.tidemark.cli.support.ClusterOptions;
import io.tidemark.client.admin.Admin;

/**
 * What a section gets. It adds its routes and samplers in its constructor.
 *
 * @param cluster for a section that needs a client of its own
 * @param bootstrap where that client starts
 * @param admin for reads, from samplers; changes go through {@code changes}
 */
public record Context(
        ClusterOptions cluster,
        Bootstrap bootstrap,
        Admin admin,
        Sampling sampling,
        ClusterWatch watch,
        Routes routes,
        CommandRunner commands,
        Changes changes) {}
