package dev.skein.systemtests.faults.soak;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.EnumMultiset;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Multiset;
import dev.skein.local.check.Verdict;
import dev.skein.local.process.Progress;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** How often each rule of a soak run was checked and violated. Thread-safe. */
final class Findings {
    private static final int EXAMPLES_MAX = 5;

    enum Rule {
        KEPT("G1", "history holds every acknowledged message that is young enough and not deleted"),
        ONE_ORDER("G2", "every reader sees the same message at a serial, and no serial is unused"),
        ONCE("G3", "a publish has one serial"),
        CLIENT_ORDER("G4", "a client's messages to a channel keep their order"),
        DELIVERED("G5", "subscribers get every message that is not deleted, once and in order"),
        COMMITTED("G6", "every delivered message is acknowledged, with its text unchanged"),
        NO_FAILURE("G7", "no publish, read, subscription, restart or backup fails"),
        AVAILABLE("G8", "no publish waits longer than a survivable fault may stall"),
        TIMED("G10", "a message's time lies between its send and its receipt, and it expires"),
        CHANGED("G11", "the first read after an edit or a deletion shows it"),
        RESTORED("G12", "a pruned backup restores every retained message at its serial"),
        CONSUMED("G13", "the group and the webhook get every message that is not deleted"),
        REMOVED("G14", "a removed user writes nothing and is sent nothing, and is served after a return");

        final String guarantee;
        final String text;

        Rule(String guarantee, String text) {
            this.guarantee = guarantee;
            this.text = text;
        }
    }

    record Result(String guarantee, String rule, long checked, long violations, List<String> examples) {
        boolean holds() {
            return checked > 0 && violations == 0;
        }
    }

    private final Progress progress;
    private final Multiset<Rule> checked = EnumMultiset.create(Rule.class);
    private final Multiset<Rule> violations = EnumMultiset.create(Rule.class);
    private final ListMultimap<Rule, String> examples = ArrayListMultimap.create();

    Findings(Progress progress) {
        this.progress = progress;
    }

    synchronized void check(Rule rule, boolean holds, Supplier<String> otherwise) {
        checked.add(rule);
        if (!holds && violations.add(rule, 1) < EXAMPLES_MAX) {
            String example = otherwise.get();
            examples.put(rule, example);
            progress.say("VIOLATED " + rule.guarantee + ": " + example);
        }
    }

    void check(Rule rule, Verdict verdict) {
        check(rule, verdict.isKept(), () -> verdict.promise().rule() + " " + verdict.word() + " " + verdict.examples());
    }

    void failed(String what) {
        check(Rule.NO_FAILURE, false, () -> what);
    }

    synchronized List<Result> results() {
        return Stream.of(Rule.values())
                .map(rule -> new Result(
                        rule.guarantee,
                        rule.text,
                        checked.count(rule),
                        violations.count(rule),
                        List.copyOf(examples.get(rule))))
                .toList();
    }
}
