package io.tidemark.cli.console.web;

/** The entries of the navigation, in order. */
public enum Section {
    CLUSTER("Cluster", ""),
    TOPICS("Topics", "topics"),
    RECORDS("Records", "records"),
    GROUPS("Groups", "groups"),
    TRANSACTIONS("Transactions", "transactions"),
    CLIENTS("Clients", "clients"),
    ACCESS("Access", "acls"),
    MOVES("Moves", "moves"),
    AUTOPILOT("Autopilot", "autopilot"),
    MIRRORS("Mirrors", "mirrors");

    private final String label;
    private final String path;

    Section(String label, String path) {
        this.label = label;
        this.path = path;
    }

    public String label() {
        return label;
    }

    /** Of its first page. */
    public String path() {
        return path;
    }

    public Link link() {
        return Link.to(path);
    }

    /** The page of one topic. */
    public static Link topic(String name) {
        return Link.to("topic").with("name", name);
    }

    /** Who may read a topic. */
    public static Link readers(String topic) {
        return Link.to("readers").with("topic", topic);
    }

    /** The page of one group. */
    public static Link group(String id) {
        return Link.to("group").with("id", id);
    }

    /** The page of one reassignment. */
    public static Link reassignment(String id) {
        return Link.to("reassignment").with("id", id);
    }

    /** The newest records of a topic; the parameters {@code partition} and {@code offset} narrow it. */
    public static Link records(String topic) {
        return RECORDS.link().with("topic", topic);
    }
}
