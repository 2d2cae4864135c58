package io.tidemark.client.admin;

import java.util.List;

/**
 * The groups of a cluster, ordered by id.
 *
 * @param problems why groups may be missing; empty if the list is complete
 * @param leadersChecked false if the caller may not describe the offsets topic; a partition of it without a leader then goes unnoticed
 */
public record GroupList(List<GroupDescription.Summary> groups, List<String> problems, boolean leadersChecked) {}
