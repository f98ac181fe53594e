package org.estafette.training.feature.stages;

import java.util.List;
import java.util.stream.IntStream;
import org.estafette.algorithm.PacketSender;
import org.estafette.algorithm.model.LayerRange;
import org.estafette.algorithm.stage.chain.ChainPlan;
import org.estafette.algorithm.stage.chain.LayerCosts;
import org.estafette.algorithm.stage.chain.LayerPlacement;
import org.estafette.algorithm.stage.chain.LayerPlacement.Chain;
import org.estafette.algorithm.stage.chain.LayerPlacement.Host;
import org.estafette.simulation.Link;
import org.estafette.simulation.Links;
import org.estafette.simulation.chain.VirtualChain;
import org.estafette.training.config.RunConfig;

/**
 * The simulated machines of one worker's chain. They are hosts with numbers from 1, and have all
 * the memory that they need.
 */
public record ChainMachines(RunConfig config, List<Host> hosts) {
  /** All that are configured. At speed 1, one of them would need the worker's time for a step. */
  public static ChainMachines of(RunConfig config, LayerCosts costs, int slot) {
    double step = config.workers().stepSeconds() / config.workers().speed(slot);
    double speed = costs.work(new LayerRange(0, costs.layers())) * stepTokens(config) / step;
    List<Double> speeds = StagesSection.of(config).simulated().speeds();
    return new ChainMachines(
        config,
        IntStream.range(0, speeds.size())
            .mapToObj(i -> new Host(i + 1, speed * speeds.get(i), Long.MAX_VALUE, null))
            .toList());
  }

  public static double stepTokens(RunConfig config) {
    return (double) config.model().stepBatch() * config.model().context();
  }

  public ChainMachines without(int host) {
    return new ChainMachines(config, hosts.stream().filter(h -> h.id() != host).toList());
  }

  /** Orders the machines and divides the layers, as a real run would. */
  public Chain place(LayerCosts costs) {
    LayerPlacement placement = new LayerPlacement(costs, (a, b) -> bandwidth(a.id(), b.id()));
    List<LayerRange> byHand = StagesSection.of(config).layers();
    return (byHand.size() == hosts.size()
            ? placement.place(hosts, byHand)
            : placement.place(hosts, hosts.size()))
        .orElseThrow();
  }

  public List<ChainPlan.Member> members(Chain chain, LayerCosts costs) {
    return Boundaries.members(
        chain, StagesSection.of(config).activations(), costs.boundaryBytes(), this::bandwidth);
  }

  /** A link between two stages is as slow as the slower machine's connection. */
  public Links links(ChainPlan plan) {
    return (from, to) -> {
      int a = from == VirtualChain.DRIVER ? PacketSender.COORDINATOR : plan.host(from);
      int b = to == VirtualChain.DRIVER ? PacketSender.COORDINATOR : plan.host(to);
      return new Link(Math.max(latency(a), latency(b)), Float.BYTES / bandwidth(a, b));
    };
  }

  /** Bytes per second between two hosts, which may be infinite. */
  public double bandwidth(int one, int other) {
    return Math.min(bandwidth(one), bandwidth(other));
  }

  private double bandwidth(int host) {
    double given = host == PacketSender.COORDINATOR ? 0 : lines().bandwidths().get(host - 1);
    return given == 0 ? Double.POSITIVE_INFINITY : given;
  }

  private double latency(int host) {
    return host == PacketSender.COORDINATOR ? 0 : lines().latencies().get(host - 1);
  }

  private SimulatedStagesSection lines() {
    return StagesSection.of(config).simulated();
  }
}
