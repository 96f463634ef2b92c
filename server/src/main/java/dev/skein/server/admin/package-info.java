/**
 * Operating the cluster: the admin services. Handlers run on
 * the service threads and never wait there, except dumps, which have threads of their own. Start with
 * {@link dev.skein.server.admin.AdminService}.
 */
@NullMarked
package dev.skein.server.admin;

import org.jspecify.annotations.NullMarked;
