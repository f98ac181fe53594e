package org.estafette.training.exchange;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.estafette.algorithm.codec.PushEncoder;
import org.estafette.channel.ChannelConfig;
import org.estafette.memory.Footprint;
import org.estafette.training.config.ChannelTerm;
import org.estafette.training.config.RunConfig;
import org.estafette.training.engine.Engine;
import org.estafette.training.feed.Feed;
import org.estafette.training.method.ConfiguredCodecs;
import org.estafette.training.model.ModelSpec;
import org.estafette.training.plan.RunPlan;
import org.estafette.training.wire.Payloads;
import org.jspecify.annotations.Nullable;

/** How the updates of a run meet, and the memory that this takes. */
public abstract sealed class Exchange permits CentralExchange, DecentralizedExchange {
  /** The parts of a run that every exchange needs. */
  public record Setup(
      RunPlan plan, Feed feed, ModelSpec model, ConfiguredCodecs codecs, Protection protection) {
    /** The run's settings. */
    public RunConfig config() {
      return plan.config();
    }

    /** The bytes of the tensors that are exchanged. */
    public long vectorBytes() {
      return model.trained().length() * Float.BYTES;
    }
  }

  private final Setup setup;
  private final Optional<OptimizerSnapshot> snapshot;

  Exchange(Setup setup) {
    this.setup = setup;
    this.snapshot =
        OptimizerSnapshot.suits(setup.plan())
            ? Optional.of(new OptimizerSnapshot())
            : Optional.empty();
    setup.codecs().pushMemory(false); // Wrong options are reported before anything is started.
  }

  public final Setup setup() {
    return setup;
  }

  /** The worker's part of a checkpoint; empty unless the run can resume exactly. */
  public final Optional<OptimizerSnapshot> optimizerSnapshot() {
    return snapshot;
  }

  public final Payloads payloads() {
    return setup.codecs().payloads();
  }

  /** A new encoder for one worker's pushes; null if pushes are not encoded. */
  public final @Nullable PushEncoder newEncoder() {
    return setup.codecs().pushes().orElse(null);
  }

  /**
   * How a node's port spends memory.
   *
   * @param local workers of the node
   * @param served workers of the run if its actor is at this node; otherwise 0
   */
  public abstract PortPlan port(int local, int served);

  /** Empty if the server holds a single model. */
  public Optional<CompositeModel> composite() {
    return Optional.empty();
  }

  /** The keys of this exchange that the run has set, but that a simulation ignores. */
  public List<String> notSimulated() {
    return List.of();
  }

  /** Lines that the exchange adds to the description of the model, by their labels. */
  public Map<String, String> factsOfModel() {
    return Map.of();
  }

  /** Lines that tell users how updates meet, by their labels. */
  public abstract Map<String, String> facts();

  /**
   * What a worker holds beside its trainer. The server's answer, which it reads in place, and the
   * messages of neighbours are counted with the node's port.
   *
   * @param slowLink whether to count what {@code auto} takes up on a slow link, for compression and
   *     overlap
   */
  public abstract Footprint workerFootprint(Engine.Site site, boolean slowLink);

  /**
   * What the node that hosts the run holds at its peak beside its trainers: the server or the mean
   * model, pushes and answers, and the versions that are validated or saved. It includes the
   * answers that its own workers start their rounds from.
   */
  public final Footprint footprint(int localWorkers, int remoteWorkers) {
    Footprint own = ofCoordinator(node(streamBytes(), localWorkers, remoteWorkers));
    return localWorkers > 0 ? own.plus(ofLocalServers(0)) : own;
  }

  /** The peak memory of the port of a node that only has workers, with their answers. */
  public Footprint nodeFootprint(int workers) {
    return ofNode(node(streamBytes(), workers, 0));
  }

  /** The peak memory of coordinator and workers, if each worker is a process on one machine. */
  public final Footprint processesFootprint(int workers) {
    long stream = ChannelConfig.localStreamBytes(setup.config().network().channel().term());
    return ofCoordinator(node(stream, 0, workers))
        .plus(ofNode(node(betweenWorkers(stream), 1, 0)).times(workers))
        .plus(ofLocalServers(stream));
  }

  /** The memory of the streams to that many further nodes. */
  public final Footprint streams(int nodes) {
    return node(streamBytes(), 0, 0).streams(nodes);
  }

  /** The further JVMs that a run starts for its servers, if its workers have their own. */
  public int serverProcesses() {
    return 0;
  }

  /** The peak memory of the node that hosts the run. */
  protected abstract Footprint ofCoordinator(NodeFootprint node);

  abstract Footprint ofNode(NodeFootprint node);

  /** The memory of the servers that the run starts itself, if a stream takes those bytes. */
  protected Footprint ofLocalServers(long streamBytes) {
    return Footprint.NONE;
  }

  /** The bytes of a worker process's stream that are not counted with the coordinator. */
  long betweenWorkers(long streamBytes) {
    return 0;
  }

  /** The memory counter of a node with {@code local} workers that serves {@code remote} others. */
  protected final NodeFootprint node(long streamBytes, int local, int remote) {
    return new NodeFootprint(setup, streamBytes, local, remote);
  }

  private long streamBytes() {
    RunConfig config = setup.config();
    // Only nodes on this machine can reach one that listens on the loopback interface.
    boolean local =
        config.network().cluster().host().equals("127.0.0.1") && !setup.plan().invites();
    return local
        ? ChannelConfig.localStreamBytes(config.network().channel().term())
        : ChannelConfig.streamBytes(ChannelTerm.termFor(config, setup.vectorBytes()));
  }
}
