package dev.skein.replication.jraft;

import dev.skein.core.Checks;
import dev.skein.core.ShardId;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Names of Raft groups. JRaft allows letters, digits, '-' and '_' only, so a shard's slash becomes two hyphens. */
public final class GroupNames {

    /** The control group; upper case, so that no namespace can have it. */
    public static final String CONTROL = "CONTROL";

    private static final String GENERATION = "_g";
    private static final Pattern SHARD_GROUP =
            Pattern.compile("([a-z][a-z0-9_-]{0,63})--(\\d{1,9})(?:" + GENERATION + "(\\d{1,18}))?");

    private GroupNames() {}

    /** The group of a shard whose namespace has generation 0. */
    public static String of(ShardId shard) {
        return of(shard, 0);
    }

    /** The group of a shard. Namespaces that reuse a name differ in their generation, and so do their groups. */
    public static String of(ShardId shard, long generation) {
        return shard.namespace() + "--" + shard.number() + (generation == 0 ? "" : GENERATION + generation);
    }

    /** Whether a name is that of a shard's group. */
    public static boolean isShard(String group) {
        return SHARD_GROUP.matcher(group).matches();
    }

    /** The shard of a group. */
    public static ShardId shardOf(String group) {
        Matcher parts = parse(group);
        return new ShardId(parts.group(1), Integer.parseInt(parts.group(2)));
    }

    /** The generation of a group's namespace. */
    public static long generationOf(String group) {
        String generation = parse(group).group(3);
        return generation == null ? 0 : Long.parseLong(generation);
    }

    private static Matcher parse(String group) {
        Matcher parts = SHARD_GROUP.matcher(group);
        Checks.check(parts.matches(), "group", group, "NAMESPACE--SHARD or NAMESPACE--SHARD_gGENERATION");
        return parts;
    }
}
