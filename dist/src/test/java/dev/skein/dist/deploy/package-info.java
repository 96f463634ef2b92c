/**
 * Tests of the files in {@code deploy/}, without a container engine. The system tests start real nodes from those files
 * as {@link dev.skein.dist.deploy.Container}s. They need Linux, helm, promtool, prometheus and curl, and run only with
 * the Maven profile {@code deploy}. The other tests need only Java.
 */
package dev.skein.dist.deploy;
