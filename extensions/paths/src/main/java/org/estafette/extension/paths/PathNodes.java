package org.estafette.extension.paths;

import com.google.auto.service.AutoService;
import java.util.List;
import java.util.Optional;
import org.estafette.actor.cluster.NodeExtension;
import org.estafette.actor.cluster.NodeWork;
import org.estafette.actor.module.ModuleDriver;
import org.estafette.actor.module.ModuleHost;
import org.estafette.actor.server.ModelSource;
import org.estafette.training.config.RunConfig;
import org.estafette.training.feature.paths.ConfiguredModules;
import org.estafette.training.feature.paths.PathExchange;
import org.estafette.training.feature.paths.PathsSection;

/** Makes nodes module servers, and starts those that the coordinator has itself. */
@AutoService({NodeExtension.class, ModelSource.Provider.class})
public final class PathNodes implements NodeExtension, ModelSource.Provider {
  @Override
  public Optional<NodeWork> insteadOfWorkers(Joining node) {
    return ModuleServerOption.NAME.equals(node.plan().offer().duty())
        ? Optional.of(node.plan().joined().host(node.run(), () -> new NodeModules(node.config())))
        : Optional.empty();
  }

  /** The run's estimate of this machine's memory already includes the shares of these servers. */
  @Override
  public void startHosts(Local local) {
    if (!(local.parts().exchange() instanceof PathExchange exchange)) {
      return;
    }
    RunConfig config = local.parts().config();
    List<String> keys = PathsSection.localServers(config);
    int servers = keys.size();
    for (String key : keys) {
      long share = ConfiguredModules.largestShare(exchange.paths().placement(), servers);
      long room = Math.max(share, ConfiguredModules.room(config) / servers);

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
  public Optional<ModelSource> source(ModelSource.Setup setup) {
    return setup.actor().parts().exchange() instanceof PathExchange paths && paths.servers() > 0
        ? Optional.of(new ModuleDriver(setup, paths))
        : Optional.empty();
  }
}
