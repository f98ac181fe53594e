package org.estafette.extension.paths;

import com.google.auto.service.AutoService;
import java.util.Optional;
import java.util.function.Consumer;
import org.estafette.actor.cluster.NodeExtension;
import org.estafette.actor.cluster.NodeWork;
import org.estafette.actor.host.Hosts;
import org.estafette.actor.host.ModuleHosts;
import org.estafette.actor.module.ModuleHost;
import org.estafette.actor.module.ModuleServers;
import org.estafette.algorithm.path.modules.ModulePlacement;
import org.estafette.training.config.RunConfig;
import org.estafette.training.exchange.ModuleExchange;
import org.estafette.training.feature.paths.ConfiguredModules;
import org.estafette.training.feature.paths.PathExchange;
import org.estafette.training.plan.SharedModelKind;

/** Makes nodes module servers, and starts those that the coordinator has itself. */
@AutoService({NodeExtension.class, ModuleHosts.Provider.class})
public final class PathNodes implements NodeExtension, ModuleHosts.Provider {
  @Override
  public Optional<NodeWork> insteadOfWorkers(Joining node) {
    return node.plan().offer().modules()
        ? Optional.of(node.plan().joined().host(node.run(), () -> new NodeModules(node.config())))
        : Optional.empty();
  }

  /** The run's estimate of this machine's memory includes their shares. */
  @Override
  public void startHosts(Local local) {
    if (!(local.parts().exchange() instanceof PathExchange exchange)) {
      return;
    }
    RunConfig config = local.parts().config();
    int servers = SharedModelKind.localServers(config);
    for (int i = 0; i < servers; i++) {
      long share = ConfiguredModules.largestShare(exchange.paths().placement(), servers);
      long room = Math.max(share, ConfiguredModules.room(config) / servers);
      String key = SharedModelKind.localServerKey(i);
      var _ =
          ModuleHost.start(
                  local.guardian().getSystem(),
                  local.port(),
                  new ModuleHost.Setup(key, config, local.facts(), room, _ -> {}))
              .ended()
              .exceptionally(failure -> {
                local.stop().accept("a module server has failed: " + failure.getMessage());
                return "";
              });
    }
  }

  @Override
  public ModuleHosts of(
      Hosts hosts, ModuleExchange exchange, Runnable changed, Consumer<String> stalled) {
    ModulePlacement placement = ((PathExchange) exchange).paths().placement();
    return new ModuleServers(hosts, placement, exchange.servers(), changed, stalled);
  }
}
