package org.estafette.extension.paths;

import com.google.auto.service.AutoService;
import java.util.List;
import java.util.Optional;
import org.estafette.training.config.RunConfig;
import org.estafette.training.engine.Engine;
import org.estafette.training.exchange.Exchange;
import org.estafette.training.feature.paths.PathChoice;
import org.estafette.training.feature.paths.PathEngine;
import org.estafette.training.feature.paths.PathExchange;
import org.estafette.training.feature.paths.PathsSection;
import org.estafette.training.feature.paths.RoutedData;
import org.estafette.training.feed.SettledData;
import org.estafette.training.plan.RunPlan;
import org.estafette.training.run.RunExtension;

/** The parts of a run with paths: its routed data, its engine and its exchange. */
@AutoService(RunExtension.class)
public final class PathRuns implements RunExtension {
  @Override
  public SettledData settle(SettledData data, boolean begins) {
    return RoutedData.routed(begins ? RoutedData.withoutRouter(data) : data);
  }

  @Override
  public Optional<Engine> engine(Engine.Setup setup) {
    return hasPaths(setup.plan()) ? Optional.of(new PathEngine(setup)) : Optional.empty();
  }

  @Override
  public Optional<Exchange> exchange(Exchange.Setup setup) {
    return hasPaths(setup.plan()) ? Optional.of(new PathExchange(setup)) : Optional.empty();
  }

  @Override
  public List<String> ownKeys() {
    return List.of("modules");
  }

  @Override
  public List<Server> localServers(RunConfig config) {
    return PathsSection.localServers(config).stream()
        .map(key -> new Server(key, List.of("--modules")))
        .toList();
  }

  private static boolean hasPaths(RunPlan plan) {
    return plan.has(PathChoice.MODULES);
  }
}
