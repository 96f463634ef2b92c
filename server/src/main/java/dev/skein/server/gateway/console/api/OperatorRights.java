package dev.skein.server.gateway.console.api;

import dev.skein.proto.admin.v1.Permission;
import dev.skein.proto.error.v1.Error;
import dev.skein.server.access.Caller;
import dev.skein.server.config.CapabilityRules;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Tells a page what to offer. Each request checks its permission again. */
final class OperatorRights {

    private static final List<Permission> ON_CHANNELS = List.of(
            Permission.PERMISSION_PUBLISH,
            Permission.PERMISSION_SUBSCRIBE,
            Permission.PERMISSION_PRESENCE,
            Permission.PERMISSION_DELETE);

    private OperatorRights() {}

    static ObjectNode ofCluster(Operator operator) {
        ObjectNode json = MessageJson.object().put("holder", operator.actor()).put("tenant", operator.tenant());
        ArrayNode may = json.putArray("may");
        Map<String, Function<Caller, @Nullable Error>> checks = Map.of(
                "operate", Caller::mayOperate,
                "manage", caller -> caller.mayManage(caller.tenant()),
                "audit",
                        caller -> caller.managesTenant(Permission.PERMISSION_AUDIT)
                                ? null
                                : caller.mayOperate(Permission.PERMISSION_AUDIT));
        checks.keySet().stream()
                .sorted()
                .filter(name -> operator.may(Objects.requireNonNull(checks.get(name))))
                .forEach(may::add);
        return json;
    }

    static ObjectNode onChannel(Operator operator, String channel) {
        ObjectNode json = MessageJson.object();
        ArrayNode may = json.putArray("may");
        ON_CHANNELS.stream()
                .filter(permission -> operator.may(caller -> caller.may(permission, channel)))
                .map(CapabilityRules::word)
                .forEach(may::add);
        return json;
    }
}
