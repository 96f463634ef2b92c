package dev.skein.replication.shard.channel;

/** Is told when messages with {@link Label}s leave their channel. Called by the apply thread. */
public interface LabelListener {
    LabelListener NONE = new LabelListener() {};

    /** The readable messages of a range are about to be put into a gap. All their runs are indexed. */
    default void hiding(ChannelHead head, long first, long last) {}

    /** A run was trimmed. Its messages may have been hidden before. */
    default void trimmed(ChannelHead head, Run run) {}
}
