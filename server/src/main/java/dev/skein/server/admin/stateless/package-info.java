/**
 * What lets a gateway-only node run without storage. It follows the control state ({@link
 * dev.skein.server.admin.stateless.ControlFollower}) that a storage node streams ({@link
 * dev.skein.server.admin.stateless.ControlFeed}), and relays admin calls to that node. The node's housekeeping thread owns the
 * state of both ends of the stream.
 */
@NullMarked
package dev.skein.server.admin.stateless;

import org.jspecify.annotations.NullMarked;
