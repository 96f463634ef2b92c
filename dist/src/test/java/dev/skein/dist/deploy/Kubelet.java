package dev.skein.dist.deploy;

import static dev.skein.dist.deploy.DeployFiles.elements;
import static dev.skein.dist.deploy.Slowly.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.util.concurrent.MoreExecutors;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.function.Executable;
import tools.jackson.databind.JsonNode;

/** Stands in for the scheduler, the kubelets, the volume driver and DNS. It runs pods as processes and probes them. */
final class Kubelet implements AutoCloseable {
    static final String ZONE_LABEL = "topology.kubernetes.io/zone";

    /** Pods with these names are not started. */
    final Set<String> held = ConcurrentHashMap.newKeySet();

    /** The zones of the machines of these pods; empty for none. Other pods get a zone of their own. */
    final Map<String, String> zones = new ConcurrentHashMap<>();

    /** The most storage pods that were unready or terminating at the same time. */
    final AtomicInteger downMax = new AtomicInteger();

    private final Host host;
    private final ControlPlane api;
    private final Map<String, Pod> pods = new ConcurrentHashMap<>();
    private final Map<String, String> reported = new HashMap<>();
    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
    private volatile Throwable lastFailure;

    Kubelet(Host host, ControlPlane api) {
        this.host = host;
        this.api = api;
        thread.scheduleWithFixedDelay(() -> attempt(this::turn), 0, 1, TimeUnit.SECONDS);
    }

    /** The started pod whose name begins so. */
    Pod pod(String prefix) {
        return pods(prefix).stream()
                .findFirst()
                .orElseThrow(() -> new AssertionError("no pod " + prefix + "; last failure: " + lastFailure));
    }

    List<Pod> pods(String prefix) {
        return pods.values().stream()
                .filter(pod -> pod.name().startsWith(prefix))
                .toList();
    }

    /** Waits until there are this many storage pods, and all are ready. */
    void awaitStorage(int count) {
        eventually(() -> {
            List<JsonNode> all = elements(api.get("pods?labelSelector=app.kubernetes.io/component%3Dstorage")
                    .get("items"));
            assertEquals(count, all.size());
            all.forEach(pod -> assertTrue(
                    isReady(pod),
                    () -> pod(pod.at("/metadata/name").asString()).running().output()));
        });
    }

    private static boolean isReady(JsonNode pod) {
        return !pod.get("metadata").has("deletionTimestamp")
                && elements(pod.at("/status/conditions")).stream()
                        .anyMatch(condition -> condition.get("type").asString().equals("Ready")
                                && condition.get("status").asString().equals("True"));
    }

    private void turn() {
        List<JsonNode> all = elements(api.get("pods").get("items"));
        downMax.accumulateAndGet(
                (int) all.stream()
                        .filter(pod -> pod.at("/spec").has("subdomain") && !isReady(pod))
                        .count(),
                Math::max);
        all.forEach(pod -> attempt(() -> sync(pod)));
        for (JsonNode claim : api.get("persistentvolumeclaims").get("items")) {
            if (claim.at("/status/phase").asString().equals("Pending")) {
                api.call(
                        "PATCH",
                        "persistentvolumeclaims/" + claim.at("/metadata/name").asString() + "/status",
                        "status: {phase: Bound, capacity: " + claim.at("/spec/resources/requests") + "}");
            }
        }
    }

    private void sync(JsonNode resource) throws IOException {
        String name = resource.at("/metadata/name").asString();
        String uid = resource.at("/metadata/uid").asString();
        Pod pod = pods.get(uid);
        if (resource.get("metadata").has("deletionTimestamp")) {
            if (pod == null || pod.terminate()) {
                if (pod != null) {
                    host.name(pod.container().address(), List.of());
                }
                pods.remove(uid);
                api.call("DELETE", "pods/" + name, "{gracePeriodSeconds: 0, preconditions: {uid: '" + uid + "'}}");
            }
        } else if (!resource.get("spec").has("nodeName")) {
            schedule(name);
        } else if (pod != null) {
            report(pod, resource.at("/spec/restartPolicy").asString().equals("Never"));
        } else if (!held.contains(name)) {
            Container container = new Container(host, name);
            host.name(container.address(), dnsNames(resource, container.address()));
            pods.put(uid, new Pod(api, resource, container));
        }
    }

    private void schedule(String pod) {
        String zone = zones.getOrDefault(pod, "zone-" + pod.substring(pod.lastIndexOf('-') + 1));
        String labels = zone.isEmpty() ? "{}" : "{" + ZONE_LABEL + ": " + zone + "}";
        api.send("POST", "/api/v1/nodes", "metadata: {name: machine-%s, labels: %s}".formatted(pod, labels));
        api.call("PATCH", "pods/" + pod, "metadata: {labels: " + labels + "}");
        api.call(
                "POST",
                "pods/" + pod + "/binding",
                "{metadata: {name: %s}, target: {name: machine-%<s}}".formatted(pod));
    }

    private void report(Pod pod, boolean runsOnce) {
        boolean alive = pod.running().process().isAlive();
        String ended = alive || pod.running().exitCode() == 0 ? "Succeeded" : "Failed";
        String status = """
        status:
          phase: %s
          podIP: %s
          conditions: [{type: Ready, status: "%s", lastTransitionTime: "NOW"}]
          containerStatuses: [{name: skein, state: {%s: {}}}]
        """.formatted(
                        alive || !runsOnce ? "Running" : ended,
                        pod.container().address(),
                        pod.passes("readinessProbe") ? "True" : "False",
                        alive ? "running" : "waiting");
        if (!status.equals(reported.get(pod.uid()))) {
            api.call(
                    "PATCH",
                    "pods/" + pod.name() + "/status",
                    status.replace("NOW", Instant.now().toString()));
            reported.put(pod.uid(), status);
        }
    }

    /** A Service with a cluster IP resolves to its pods here. */
    private List<String> dnsNames(JsonNode pod, String address) {
        List<String> names =
                new ArrayList<>(List.of(address.replace('.', '-') + "." + Release.NAMESPACE + ".pod.cluster.local"));
        for (JsonNode service : api.get("services").get("items")) {
            if (Release.selects(service, pod)) {
                String name = service.at("/metadata/name").asString();
                String domain = name + "." + Release.NAMESPACE + ".svc.cluster.local";
                names.add(domain);
                if (name.equals(pod.at("/spec/subdomain").asString())) {
                    names.add(pod.at("/spec/hostname").asString() + "." + domain);
                }
            }
        }
        return names;
    }

    /** Like a kubelet, it tries again in the next turn. */
    private void attempt(Executable step) {
        try {
            step.execute();
        } catch (Throwable failure) {
            lastFailure = failure;
        }
    }

    @Override
    public void close() {
        MoreExecutors.shutdownAndAwaitTermination(thread, Duration.ofMinutes(1));
    }
}
