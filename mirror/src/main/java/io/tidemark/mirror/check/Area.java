package io.tidemark.mirror.check;

import java.util.Locale;

/** What a check looks at, and what it says if it finds nothing. */
enum Area {
    TOPICS("every topic in the scope can be created here"),
    FORMATS("the first batch of each partition has format 2"),
    SETTINGS("the topics' settings carry over"),
    RIGHTS("the link's user may read and describe all in the scope that it sees"),
    ACLS("no ACL is lost"),
    LOGINS("the source has no SCRAM users, and no logins that work otherwise here"),
    QUOTAS("the source has no quotas"),
    GROUPS("no share or streams group is in the scope"),
    TRANSACTIONS("no transaction hangs"),
    PRODUCERS("new producer ids here differ from the source's"),
    FENCE("promote can fence the source with the link's user"),
    SIZE("the source has given the size of each partition"),
    RETENTION("the copy takes less than half of each topic's retention.ms or delete.retention.ms");

    private final String fine;

    Area(String fine) {
        this.fine = fine;
    }

    String word() {
        return name().toLowerCase(Locale.ROOT);
    }

    String fine() {
        return fine;
    }
}
