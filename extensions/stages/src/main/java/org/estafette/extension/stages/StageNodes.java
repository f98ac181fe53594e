package org.estafette.extension.stages;

import com.google.auto.service.AutoService;
import java.util.Optional;
import org.estafette.actor.cluster.NodeExtension;
import org.estafette.actor.cluster.NodeWork;
import org.estafette.actor.stage.Chains;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.feature.stages.ChainSettings;
import org.estafette.training.feature.stages.LocalStages;

/** Makes nodes stages, and lets the coordinator form chains of them. */
@AutoService(NodeExtension.class)
public final class StageNodes implements NodeExtension {
  @Override
  public Optional<NodeWork> insteadOfWorkers(Joining node) {
    return node.plan().offer().duty() != null ? Optional.empty() : stage(node).ifNeeded();
  }

  @Override
  public Optional<NodeWork> afterRefusal(Joining node, ConfigException refusal) {
    return stage(node).insteadOf(refusal);
  }

  private static JoinedStage stage(Joining node) {
    return new JoinedStage(node.run(), node.plan(), node.config(), node.source(), node.ownDriver());
  }

  @Override
  public void startHosts(Local local) {
    if (local.parts().localHosts().orElse(null) instanceof LocalStages hosts) {
      OwnStages stages = new OwnStages();
      local.onRelease().accept(stages::close);
      stages.start(local.guardian(), local.parts(), hosts, local.port());
    }
  }

  @Override
  public void serve(Serving at) {
    if (ChainSettings.wanted(at.parts().config())) {
      new Chains(at.hostsOfWorkers())
          .begin(
              at.guardian(),
              new Chains.Setup(
                  at.run(), at.parts(), at.port(), at.hosts(), at.threads(), at.log(), at.stop()));
    }
  }
}
