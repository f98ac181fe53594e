package org.estafette.extension.regions;

import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.ActorContext;
import com.google.auto.service.AutoService;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.estafette.actor.cluster.NodeExtension;
import org.estafette.actor.cluster.WorkerRole;
import org.estafette.actor.protocol.NodeFacts;
import org.estafette.actor.protocol.WorkerMessage;
import org.estafette.actor.region.AfterWorkers;
import org.estafette.actor.region.RegionActor;
import org.estafette.actor.region.RegionDriver;
import org.estafette.actor.region.RegionRole;
import org.estafette.actor.region.RegionSetup;
import org.estafette.actor.server.ModelSource;
import org.estafette.actor.worker.WorkerSetup;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.server.region.RegionWorker;
import org.estafette.notice.Notice;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.exchange.Exchange;
import org.estafette.training.feature.regions.HierarchicalExchange;
import org.estafette.training.feature.regions.RegionChoice;
import org.estafette.training.feature.regions.RegionPlacement;
import org.estafette.training.feature.regions.RegionsSection;
import org.estafette.training.run.RunExtension;
import org.estafette.training.run.RunParts;
import org.estafette.training.simulation.SimulatedGroups;
import org.estafette.training.transport.TensorPort;

/** The parts of a run with regions, in a cluster and in virtual time. */
@AutoService({
  RunExtension.class,
  NodeExtension.class,
  ModelSource.Provider.class,
  SimulatedGroups.Provider.class
})
public final class RegionRuns
    implements RunExtension, NodeExtension, ModelSource.Provider, SimulatedGroups.Provider {
  @Override
  public Optional<Exchange> exchange(Exchange.Setup setup) {
    return setup.plan().has(RegionChoice.REGIONS)
        ? Optional.of(new HierarchicalExchange(setup))
        : Optional.empty();
  }

  @Override
  public Optional<ModelSource> source(ModelSource.Setup setup) {
    return setup.actor().parts().exchange() instanceof HierarchicalExchange regions
        ? Optional.of(new RegionDriver(setup, regions.names()))
        : Optional.empty();
  }

  @Override
  public Optional<SimulatedGroups> groups(Exchange.Setup setup, boolean chains, boolean faults) {
    RegionsSection regions = RegionsSection.of(setup.config());
    return regions.count() > 1 || regions.servers()
        ? Optional.of(new SimulatedRegions(setup, chains, faults))
        : Optional.empty();
  }

  @Override
  public void announce(RunConfig config, long steps, Consumer<Notice> notices) {
    RegionPlacement.cost(config, steps).ifPresent(notices);
  }

  @Override
  public void checkResume(Supplier<RunConfig> before, RunConfig now) {
    if (!RegionsSection.of(now).enabled() && !now.isSet("regions.names")) {
      return;
    }
    List<String> names = RegionsSection.of(before.get()).names();
    if (names.size() != RegionsSection.of(now).names().size()) {
      throw ConfigException.formatted(
          "--resume with regions.names = %s (expected %s, as the run began: the saved momentum"
              + " depends on them); start a new run from its model with --init",
          RegionsSection.of(now).names(), names);
    }
  }

  @Override
  public void checkLocal(RunConfig config) {
    List<String> local = RegionPlacement.local(config);
    if (config.workers().count() < local.size()) {
      throw ConfigException.formatted(
          "estafette.workers.count = %s for the regions %s on this machine (expected at least"
              + " one worker for each)",
          config.workers().count(), local);
    }
  }

  @Override
  public void checkNode(RunConfig config) {
    RegionsSection regions = RegionsSection.of(config);
    String given = (regions.serve() ? "--region-server " : "--region ") + regions.join();
    if (!regions.enabled()) {
      if (!regions.join().isEmpty() || regions.serve()) {
        throw new ConfigException(
            given + " for a run without regions (expected one that was started with --regions)");
      }
      return;
    }
    if (!regions.names().contains(regions.join())) {
      throw new ConfigException(
          (regions.join().isEmpty() ? "this node names no region" : given)
              + " (expected --region NAME or --region-server NAME with one of this run's regions: "
              + String.join(", ", regions.names())
              + ")");
    }
  }

  @Override
  public List<String> optionsOfWorker(RunConfig config, int worker) {
    String region = RegionPlacement.ofLocal(config, worker);
    boolean first = worker == 0 || !region.equals(RegionPlacement.ofLocal(config, worker - 1));
    return region.isEmpty() ? List.of() : List.of(first ? "--region-server" : "--region", region);
  }

  @Override
  public WorkerSetup place(WorkerSetup worker, boolean local) {
    RunConfig config = worker.parts().config();
    RegionsSection regions = RegionsSection.of(config);
    String name = local ? RegionPlacement.ofLocal(config, worker.index()) : regions.join();
    if (name.isEmpty()) {
      return worker;
    }
    PeerId server = TensorPort.serverOf(PeerId.subserver(regions.names().indexOf(name)));
    return worker.behind(
        new WorkerSetup.Subserver(
            new RegionRole(name, false).text(),
            "its region has lost its server",
            participant -> new RegionWorker(participant, server)),
        "in " + name);
  }

  @Override
  public void startHosts(Local local) {
    for (String region : RegionPlacement.local(local.parts().config())) {
      RegionSetup setup =
          RegionSetup.of(
              "local", region, local.run(), local.parts(), local.port(), local.facts(), _ -> {});
      local.watch().accept(RegionActor.start(local.guardian(), setup), "the server of a region");
    }
  }

  @Override
  public int besideWorkers(
      ActorContext<?> guardian,
      WorkerRole.Plan plan,
      long run,
      RunParts parts,
      TensorPort port,
      NodeFacts facts,
      List<ActorRef<WorkerMessage>> workers) {
    RegionsSection regions = RegionsSection.of(parts.config());
    if (!regions.serve()) {
      return 0;
    }
    ActorRef<WorkerMessage> server =
        RegionActor.start(
            guardian,
            RegionSetup.of(
                plan.offer().key(), regions.join(), run, parts, port, facts, plan.notices()));
    guardian.watch(server);
    guardian.spawnAnonymous(AfterWorkers.stop(workers, server));
    return 1;
  }
}
