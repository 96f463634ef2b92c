/** What an application's backend does with a cluster: tenants, tokens, hooks, webhooks and traces. */
package dev.skein.systemtests.backend;
