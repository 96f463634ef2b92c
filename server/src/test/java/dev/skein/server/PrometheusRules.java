package dev.skein.server;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The format and naming rules that {@code promtool check metrics} enforces, and a rule against empty help texts. */
final class PrometheusRules {
    private static final Pattern HEAD = Pattern.compile("# (HELP|TYPE) ([a-z][a-z0-9_]*) (.+)");
    private static final Pattern SAMPLE =
            Pattern.compile("(([a-z][a-z0-9_]*)(\\{([a-z_]+=\"[^\"]*\",?)+})?) (NaN|[+-]Inf|-?\\d[\\d.E-]*)");
    private static final Pattern BAD_WORD = Pattern.compile(".*_(s|ms|us|ns|sec|b|kb|mb|gb|tb|pb|m|h|d"
            + "|(milli|micro|nano)seconds|minutes|hours|days|weeks|(kilo|mega|giga)bytes|bits"
            + "|counter|gauge|histogram|summary)(_.*)?");

    private PrometheusRules() {}

    /** One line for each violation, starting with the metric's name. */
    static List<String> violations(String page) {
        List<String> found = new ArrayList<>();
        Map<String, String> help = new HashMap<>();
        Set<String> series = new HashSet<>();
        String family = "";
        for (String line : page.lines().toList()) {
            Matcher head = HEAD.matcher(line);
            Matcher sample = SAMPLE.matcher(line);
            if (head.matches() && head.group(1).equals("HELP")) {
                if (help.put(head.group(2), head.group(3)) != null) {
                    found.add(head.group(2) + ": declared twice");
                }
            } else if (head.matches()) {
                family = head.group(2);
                checkFamily(family, head.group(3), help.getOrDefault(family, ""), found);
            } else if (!sample.matches() || !sample.group(2).matches(family + "(_count|_sum|_bucket)?")) {
                found.add(line + ": not a sample of " + family);
            } else if (!series.add(sample.group(1))) {
                found.add(line + ": duplicate series");
            }
        }
        return found;
    }

    private static void checkFamily(String name, String type, String help, List<String> found) {
        if (help.chars().filter(each -> each == ' ').count() < 2) {
            found.add(name + ": no help text");
        }
        if (type.equals("counter") != name.endsWith("_total")) {
            found.add(name + ": counters, and only counters, end in _total");
        }
        if (name.matches(".*_(count|sum|bucket)")) {
            found.add(name + ": suffix reserved for histograms and summaries");
        }
        if (BAD_WORD.matcher(name).matches()) {
            found.add(name + ": a type, an abbreviation or a unit that is not a base unit");
        }
    }
}
