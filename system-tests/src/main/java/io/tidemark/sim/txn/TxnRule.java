package io.tidemark.sim.txn;

import io.tidemark.sim.check.Violation;

/** The rules of {@code docs/rules.md}, with the names of their checks. */
enum TxnRule {
    T1("CommittedReads"),
    T2("WholeTransactions"),
    T3("TrueOutcomes"),
    T4("WrittenOnce"),
    T5("FencedEnds"),
    T6("TransactionsSettle"),
    T7("OffsetsWithCommit");

    private final String check;

    TxnRule(String check) {
        this.check = check;
    }

    Violation violation(String what) {
        return new Violation(check, name() + ": " + what);
    }
}
