/** The descriptor of the packaged jar. It is added after relocation, so it names the relocated types. */
module skein.client {
    requires java.logging;
    requires java.management;
    requires java.naming;
    requires jdk.unsupported;
    requires org.slf4j;
    requires static java.sql;
    requires static jdk.jfr;
    requires static org.jspecify;

    exports dev.skein.client;
    exports dev.skein.client.admin;
    exports dev.skein.client.erasure;
    exports dev.skein.client.groups;
    exports dev.skein.client.internal to skein.backup;
    exports dev.skein.client.internal.grpc to skein.backup;

    uses dev.skein.client.internal.shaded.io.grpc.LoadBalancerProvider;
    uses dev.skein.client.internal.shaded.io.grpc.NameResolverProvider;

    provides dev.skein.client.internal.shaded.io.grpc.LoadBalancerProvider with
            dev.skein.client.internal.shaded.io.grpc.internal.PickFirstLoadBalancerProvider;
    provides dev.skein.client.internal.shaded.io.grpc.NameResolverProvider with
            dev.skein.client.internal.shaded.io.grpc.internal.DnsNameResolverProvider;
}
