package dev.skein.local.check;

import java.util.Map;
import java.util.Set;

/** Every region knows who is in a channel when all is quiet: those who are there, as they show themselves last, and nobody else. */
public final class MembersKnown {

    private MembersKnown() {}

    /**
     * Who is there and who is known to be.
     *
     * @param there what each member shows, by its own word
     * @param known what was answered, by region
     */
    public record Roll(Set<String> there, Map<String, Set<String>> known) {}

    /** A verdict on the end of a run. */
    public static Verdict check(Roll roll) {
        Finding finding = new Finding(Promise.MEMBERS_KNOWN, "members, in each region");
        roll.known().forEach((region, known) -> {
            for (String member : roll.there()) {
                finding.looked();
                if (!known.contains(member)) {
                    finding.broken("%s does not list the member %s", region, member);
                }
            }
            known.stream()
                    .filter(member -> !roll.there().contains(member))
                    .forEach(ghost -> finding.broken("%s lists %s, who is not a member", region, ghost));
        });
        return finding.verdict();
    }
}
