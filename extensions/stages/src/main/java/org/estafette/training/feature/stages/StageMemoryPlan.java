package org.estafette.training.feature.stages;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.estafette.algorithm.model.LayerRange;
import org.estafette.algorithm.stage.chain.ChainTrainer;
import org.estafette.algorithm.stage.chain.LayerPlacement;
import org.estafette.algorithm.stage.chain.LayerPlacement.Chain;
import org.estafette.algorithm.stage.chain.LayerPlacement.Host;
import org.estafette.algorithm.stage.chain.LayerPlacement.Share;
import org.estafette.device.ProcessMemory;
import org.estafette.memory.Footprint;
import org.estafette.memory.Footprint.Place;
import org.estafette.notice.Texts;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.section.ExchangeSection.Overlap;
import org.estafette.training.engine.Engine;
import org.estafette.training.exchange.Exchange;
import org.estafette.training.machine.DeviceCosts;
import org.estafette.training.memory.MemoryEstimate;
import org.estafette.training.memory.MemoryNeed;
import org.estafette.training.memory.MemoryPlan;
import org.estafette.training.memory.NodeMemory;
import org.estafette.training.memory.Placement;
import org.estafette.training.plan.RunPlan;

/**
 * Adds up what the coordinator's machine holds in a run with stages: the server, a validation that
 * streams the frozen model, the drivers of the chains, and the stages that are here.
 */
final class StageMemoryPlan {
  /** What the JVM of a stage host holds when it has joined. It reads no data and no tokenizer. */
  private static final long HOST_JVM = 150_000_000;

  /** Stands for memory that is not known, and leaves room for sums. */
  private static final long ENDLESS = 1L << 50;

  private final RunConfig config;
  private final Placement placement;
  private final MemoryPlan.Machine machine;
  private final StageCosts costs;
  private final MemoryNeed room;
  private final int chains;
  private final int length;
  private final int hosts;

  /** The memory of everything but the stages. */
  private final Footprint own;

  private final LocalStages local;
  private final Footprint stages;
  private final boolean fits;

  /**
   * @param parts of the run at the size that is tried
   */
  StageMemoryPlan(
      ConfiguredStages chain,
      MemoryPlan.Holders parts,
      Placement placement,
      MemoryPlan.Machine machine) {
    RunPlan plan = parts.exchange().setup().plan();
    this.config = plan.config();
    this.placement = placement;
    this.machine = machine;
    this.costs = chain.footprints();
    this.room = machine.room(config);
    this.chains = StagesSection.of(config).fixed() ? config.workers().count() : 1;
    this.length = Math.max(2, StagesSection.of(config).count());
    this.hosts = placement.workers().count() == 0 ? 0 : plan.othersCanJoin() ? 1 : chains * length;
    int threads = config.device().threadsOfEach(hosts, machine.processors());
    long streams = ChainSettings.streams(config, false);
    this.own = own(parts, threads, streams);
    long each = share();
    this.local =
        new LocalStages(
            hosts, threads, each, each + NodeMemory.process(HOST_JVM, threads) + streams);
    Optional<Footprint> placed =
        hosts <= 1 ? oneStage(each) : chain(each).map(all -> footprint(all, false));
    this.stages = placed.orElseGet(this::least);
    this.fits = placed.isPresent() && need(own).fits(room);
  }

  private Footprint own(MemoryPlan.Holders parts, int threads, long streams) {
    Exchange exchange = parts.exchange();
    boolean overlaps = config.exchange().overlap() == Overlap.ON;
    Footprint driver =
        ChainTrainer.footprint("chain", exchange.setup().model().trained(), length, overlaps)

            // As beside a GPU, the driver has no gradient whose memory a push could take.
            .plus(exchange.workerFootprint(Engine.Site.GPU, false));
    int children = placement.processes() ? hosts : 0;
    long child = NodeMemory.process(HOST_JVM, threads) - ProcessMemory.LIBRARIES + streams;
    return parts
        .engine()
        .streamed()
        .plus(parts.engine().scorer())
        .plus(exchange.footprint(chains, 0))
        .plus(exchange.streams(chains * length - hosts))
        .plus(driver.times(chains))
        .plus(
            MemoryPlan.jvms(
                machine,
                1 + placement.moreJvms(),
                config.device().threadsOfAll(hosts, machine.processors()),
                parts.parameters()))
        .plus(Footprint.of("JVM", "processes of the stages", Place.HOST, children * child));
  }

  /** The bytes of each host here. */
  private long share() {
    MemoryNeed used = need(own);
    return machine.gpus() == 0
        ? Math.min(ENDLESS, room.host() - used.host()) / Math.max(1, hosts)
        : costs
            .ofDevice()
            .counted(
                (room.gpu() - used.gpu() - contexts())
                    / Math.max(1, Math.ceilDiv(hosts, machine.gpus())));
  }

  /** What the processes of the stages take of a GPU. */
  private long contexts() {
    return placement.processes() ? Math.ceilDiv(hosts, machine.gpus()) * DeviceCosts.PROCESS : 0;
  }

  /**
   * The other hosts are unknown, so the local stage is assumed to get an even share of the layers,
   * or as many of those as fit.
   */
  private Optional<Footprint> oneStage(long memory) {
    if (hosts == 0) {
      return Optional.of(Footprint.NONE);
    }
    List<LayerRange> byHand = StagesSection.of(config).layers();
    if (!byHand.isEmpty()) {
      return IntStream.range(0, length)
          .mapToObj(stage -> fitting(byHand.get(stage), stage, memory))
          .flatMap(Optional::stream)
          .findFirst();
    }
    return IntStream.iterate(Math.ceilDiv(costs.layers(), length), n -> n > 0, n -> n - 1)
        .mapToObj(layers -> fitting(new LayerRange(0, layers), 0, memory))
        .flatMap(Optional::stream)
        .findFirst();
  }

  private Optional<Footprint> fitting(LayerRange range, int stage, long memory) {
    boolean recompute = costs.memory(range, stage, length, false) > memory;
    return Optional.of(costs.footprint("stage", range, stage, length, recompute))
        .filter(footprint -> footprint.bytes() <= memory);
  }

  private Optional<Chain> chain(long memory) {
    List<Host> equal =
        IntStream.rangeClosed(1, length).mapToObj(id -> new Host(id, 1, memory, null)).toList();
    LayerPlacement layers = new LayerPlacement(costs, (_, _) -> Double.MAX_VALUE);
    List<LayerRange> byHand = StagesSection.of(config).layers();
    return byHand.isEmpty() ? layers.place(equal, length) : layers.place(equal, byHand);
  }

  /** The chains share the pages of the frozen model. */
  private Footprint footprint(Chain chain, boolean recompute) {
    List<Footprint.Item> items = new ArrayList<>();
    for (int stage = 0; stage < length; stage++) {
      Share share = chain.shares().get(stage);
      items.addAll(
          costs
              .footprint(
                  "stage " + stage, share.layers(), stage, length, recompute || share.recompute())
              .items());
    }
    return MemoryPlan.inJvms(new Footprint(items), chains);
  }

  /** What the stages here would need at least, if they do not fit. */
  private Footprint least() {
    if (hosts > 1) {
      return footprint(chain(ENDLESS).orElseThrow(), true);
    }
    List<LayerRange> byHand = StagesSection.of(config).layers();
    LayerRange first = byHand.isEmpty() ? new LayerRange(0, 1) : byHand.getFirst();
    return costs.footprint("stage", first, 0, length, true);
  }

  private MemoryNeed need(Footprint items) {
    long gpu = machine.gpus() == 0 ? 0 : items.bytes(Place.DEVICE);
    return new MemoryNeed(items.bytes() - gpu, gpu);
  }

  boolean fits() {
    return fits;
  }

  /** Whether all stages are here, and none is so short of memory that it recomputes. */
  boolean fitsWithoutSavings() {
    return fits && hosts > 1 && !chain(local.memory()).orElseThrow().recomputes();
  }

  LocalStages local() {
    return local;
  }

  MemoryEstimate estimate() {
    Footprint all = stages.plus(own);
    MemoryNeed need = need(all);
    if (machine.gpus() > 0) {
      long stagesOnGpus = stages.bytes() - stages.bytes(Place.HOST);
      int gpus = Math.clamp(hosts, 1, machine.gpus());
      int sharing = Math.ceilDiv(hosts, gpus);
      long each = hosts == 0 ? 0 : costs.ofDevice().ofThread(stagesOnGpus / gpus / sharing);
      need = new MemoryNeed(need.host(), need(own).gpu() + sharing * each + contexts());
    }
    return new MemoryEstimate(all, need, room, config.device().memory() > 0);
  }

  String refusal() {
    String who =
        switch (hosts) {
          case 0 -> "the server needs";
          case 1 -> "the server and a stage need";
          default -> "the server and " + hosts + " stages need";
        };
    MemoryEstimate estimate = estimate();
    if (estimate.need().fits(room)) {
      return Texts.format(
          "the layers do not fit into %s equal shares of %s of this machine's memory; let other"
              + " machines take stages, with --invite",
          hosts, MemoryNeed.gigabytes(local.memory()));
    }
    String remedy =
        hosts == 0 || !need(own).fits(room)
            ? config.model().lora().isEmpty() && !config.model().init().isEmpty()
                ? "the server holds all trainable parameters, so train adapters, with --lora"
                : "the run needs a coordinator with more memory"
            : hosts == 1
                ? "leave all stages to other machines, with --nodes-only"
                : "stages on one machine save no memory, so let others join, with --invite";
    return who + " at least " + estimate.shortage() + "; " + remedy;
  }
}
