/**
 * Compression of the connections between nodes of different regions. Start with {@code CompressingTransport}, then
 * {@code CompressionHandler}. The state of a connection belongs to its event loop.
 *
 * <p>Each direction of a connection is one Zstandard stream between HTTP/2 and TLS. A chat message is too small to
 * compress alone, and most of what surrounds it repeats: frame headers, Raft identities, channel names. One stream lets
 * every frame refer to earlier ones, and covers every service of the peer port.
 *
 * <p>Two HTTP/2 extension frames on stream 0 negotiate it. A node that does not know them ignores them (RFC 9113,
 * section 5.5), so its connections stay uncompressed, and no round trip is added.
 *
 * <ul>
 *   <li>{@code OFFER} (type 0xf5) follows the sender's first {@code SETTINGS}. Its first byte is a bit set of the
 *       formats that the sender can read: bit 0 is Zstandard with a window of up to 1 MiB. The rest is its region.
 *   <li>{@code START} (type 0xf6, empty) answers an offer from another region. Everything that the sender writes after
 *       it is compressed.
 * </ul>
 *
 * <p>All namespaces share a connection's history. Someone who can publish and also see the sizes of the encrypted
 * packets can test guesses about other recent traffic, as in the CRIME attack. {@code node.compression} turns it off.
 */
@NullMarked
package dev.skein.server.compression;

import org.jspecify.annotations.NullMarked;
