/**
 * Compression of the connections between nodes of different regions. Start with {@code CompressingTransport}, then
 * {@code CompressionHandler}. The state of a connection belongs to its event loop.
 *
 * <p>Each direction of a connection is one Zstandard stream between HTTP/2 and TLS. A chat message is too small to
 * compress alone, and most of what surrounds it repeats: frame headers, Raft identities, channel names. One stream lets
 * every frame refer to earlier ones.
 *
 * <p>Two HTTP/2 extension frames on stream 0 negotiate it. A node that does not know them ignores them (RFC 9113,
 * section 5.5), so its connections stay uncompressed, and no round trip is added.
 *
 * <ul>
 *   <li>{@code OFFER} (type 0xf5) follows the sender's first {@code SETTINGS}. Its first byte is a bit set of the
 *       formats that the sender can read. Bit 1 is the format below. Bit 0, which earlier releases offer, compressed
 *       credentials too and is not used. The rest is the sender's region.
 *   <li>{@code START} (type 0xf6, empty) answers an offer from another region. Only records follow it.
 * </ul>
 *
 * <p>A record begins with a varint: twice the length of its body, plus 1 if the body is literal. The other bodies
 * together form the Zstandard stream, with a window of up to 1 MiB.
 *
 * <p>Someone who can publish and also see the sizes of the encrypted packets can test guesses about the stream's
 * history, as in the CRIME attack. So whatever may hold a credential is literal, and never enters that history: all
 * headers, and the messages that {@code CallSecrets} names. The messages of all namespaces do share the history.
 */
@NullMarked
package dev.skein.server.runtime.compression;

import org.jspecify.annotations.NullMarked;
