package dev.skein.core;

import java.util.OptionalLong;

/**
 * The versions of a protocol that one side speaks. Two sides use the highest version that both speak.
 *
 * @param min the oldest version; the first release reads only this one and demands 1
 * @param max the newest version
 */
public record ProtocolVersions(long min, long max) {

    /** The range in a hello, whose fields are unsigned. An unset {@code versionMax} means only {@code version}. */
    public static ProtocolVersions ofHello(int version, int versionMax) {
        return new ProtocolVersions(
                Integer.toUnsignedLong(version), Integer.toUnsignedLong(versionMax == 0 ? version : versionMax));
    }

    /** The version to use with the other side; empty if there is none. */
    public OptionalLong agreeWith(ProtocolVersions other) {
        long highest = Math.min(max, other.max);
        return highest >= Math.max(min, other.min) ? OptionalLong.of(highest) : OptionalLong.empty();
    }

    @Override
    public String toString() {
        return min == max ? String.valueOf(min) : min + " to " + max;
    }
}
