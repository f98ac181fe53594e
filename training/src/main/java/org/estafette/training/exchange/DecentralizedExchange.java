package org.estafette.training.exchange;

import java.util.LinkedHashMap;
import java.util.Map;
import org.estafette.algorithm.peer.Peer;
import org.estafette.algorithm.peer.PeerPaces;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Footprint;
import org.estafette.training.config.RunConfig;
import org.estafette.training.engine.Engine;
import org.estafette.training.method.ConfiguredGraph;
import org.estafette.training.method.ConfiguredPeers;
import org.estafette.training.plan.FeedKind;

/** Updates meet among neighbours, by gossip or along a relay tree. */
public final class DecentralizedExchange extends Exchange {
  /** Messages that a worker may hold of each neighbour. */
  private static final int PER_NEIGHBOUR = 6;

  private final RunConfig config;

  /** The exchange of a run without a server. */
  public DecentralizedExchange(Setup setup) {
    super(setup);
    this.config = setup.config();
  }

  /**
   * A worker of run {@code run}.
   *
   * @param first its initial parameters, which it owns from now on
   * @param joins whether the others are training already, so that it copies the parameters of one
   *     of them
   */
  public Peer newPeer(long run, Float32Vector first, boolean joins) {
    return ConfiguredPeers.worker(config, run, setup().model().trained(), first, joins);
  }

  /** Chooses how many local steps each worker takes. */
  public PeerPaces newPaces() {
    return ConfiguredPeers.paces(config, setup().plan().feed() == FeedKind.EPOCHS);
  }

  @Override
  public PortPlan port(int local, int served) {
    // A worker keeps the newest message of each neighbour and part while those of the next
    // exchanges arrive. With fewer vectors, it could block the message that it is waiting for.
    long all = PER_NEIGHBOUR * neighbours() * local + served + 2L;
    return PortPlan.holding((int) Math.min(Integer.MAX_VALUE, all));
  }

  /** The most workers that one worker hears from. */
  private long neighbours() {
    return Math.min(config.workers().count(), ConfiguredPeers.maxNeighbours(config) + 2);
  }

  @Override
  public Map<String, String> facts() {
    Map<String, String> facts = new LinkedHashMap<>();
    facts.put("strategy", config.strategy());
    facts.put("graph", ConfiguredGraph.describe(config));
    return facts;
  }

  @Override
  public Footprint workerFootprint(Engine.Site site, boolean slowLink) {
    return new WorkerFootprint(setup(), site).withNeighbours();
  }

  @Override
  protected Footprint ofCoordinator(NodeFootprint node) {
    return node.vectors("run", "mean model, and the next one with its sum", 3)
        .plus(node.inBackground("run"))
        .plus(ofPort(node, port(node.local(), node.local() + node.remote())));
  }

  @Override
  Footprint ofNode(NodeFootprint node) {
    return ofPort(node, port(node.local(), 0));
  }

  private Footprint ofPort(NodeFootprint node, PortPlan port) {
    long elsewhere = Math.min(config.workers().count() - node.local(), neighbours());
    return node.vectors("channel", "neighbours' messages", port.capacity())
        .plus(node.vectors("channel", "messages to neighbours", neighbours() * node.local()))
        .plus(node.streams(Math.max(node.remote(), elsewhere)));
  }

  @Override
  long betweenWorkers(long streamBytes) {
    return streamBytes / 2;
  }
}
