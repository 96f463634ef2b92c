package dev.skein.local.check;

/** Holds a run against one promise. */
@FunctionalInterface
interface Checker {

    Verdict check(Ledger ledger);
}
