package org.estafette.training.feature.regions;

import java.util.List;
import org.estafette.algorithm.codec.PushEncoder;
import org.estafette.algorithm.server.Server;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Footprint;
import org.estafette.training.exchange.CentralExchange;
import org.estafette.training.exchange.NodeFootprint;
import org.estafette.training.exchange.PortPlan;

/** Updates meet at the server of their region, and those of the regions at the main server. */
public final class HierarchicalExchange extends CentralExchange {
  /** The main server has the momentum and the buffer of delayed Nesterov. */
  private static final int OUTER_VECTORS = 2;

  public HierarchicalExchange(Setup setup) {
    super(setup);
  }

  /** The names of the regions, in the order of their numbers. */
  public List<String> names() {
    return RegionsSection.of(setup().config()).names();
  }

  @Override
  public Server newServer(long run, Float32Vector parameters, byte[] key) {
    return new ConfiguredRegions(setup()).globalServer(run, parameters);
  }

  /** Any node may serve regions: a push and two answers of the main server for each. */
  @Override
  public PortPlan port(int local, int served) {
    return super.port(local, served).plus(3 * names().size());
  }

  @Override
  protected Footprint ofCoordinator(NodeFootprint node) {
    return node.ofServer(OUTER_VECTORS, false);
  }

  @Override
  public Footprint nodeFootprint(int workers) {
    Footprint own = super.nodeFootprint(workers);
    return RegionsSection.of(setup().config()).serve() ? own.plus(ofRegions(1, workers)) : own;
  }

  @Override
  protected Footprint ofLocalServers(long streamBytes) {
    return ofRegions(
        RegionPlacement.local(setup().config()).size(), setup().config().workers().count());
  }

  /**
   * Of that many servers of regions.
   *
   * @param workers that they serve together
   */
  private Footprint ofRegions(long regions, int workers) {
    NodeFootprint node = node(0, 0, 0);
    PushEncoder.Memory encoder = setup().codecs().pushMemory(true);
    long codec =
        encoder.state() + encoder.push() + (encoder.keepsAnswer() ? setup().vectorBytes() : 0);
    return node.vectors("region", "parameters, and those of the last merge", 2 * regions)
        .plus(
            node.vectors(
                "region", "outer optimizer", regions * (node.outerVectors() + node.aggregates())))
        .plus(node.vectors("region", "push to the main server, and its answer", 2 * regions))
        .plus(node.vectors("region", "pushes and answers of its workers", workers + 2 * regions))
        .plus(Footprint.of("region", "codec", Footprint.Place.HOST, regions * codec));
  }
}
