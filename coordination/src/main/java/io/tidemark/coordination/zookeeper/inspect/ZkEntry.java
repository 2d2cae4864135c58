package io.tidemark.coordination.zookeeper.inspect;

/**
 * A node as a person reads it.
 *
 * @param content indented if it is JSON, else as it is
 * @param version how often its content was changed
 * @param ephemeralOwner the session that it ends with; 0 if it is persistent
 * @param childCount how many children it has
 */
public record ZkEntry(String path, String content, int version, long ephemeralOwner, int childCount) {}
