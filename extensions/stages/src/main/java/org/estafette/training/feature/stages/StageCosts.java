package org.estafette.training.feature.stages;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.data.Example;
import org.estafette.algorithm.data.ExampleDataset;
import org.estafette.algorithm.model.DecoderStages;
import org.estafette.algorithm.model.LayerRange;
import org.estafette.algorithm.model.Model;
import org.estafette.algorithm.model.StageModel;
import org.estafette.algorithm.model.lora.FrozenModels;
import org.estafette.algorithm.stage.Schedule;
import org.estafette.algorithm.stage.chain.DeviceStageWork;
import org.estafette.algorithm.stage.chain.EightBits;
import org.estafette.algorithm.stage.chain.LayerCosts;
import org.estafette.algorithm.stage.chain.StageNeeds;
import org.estafette.algorithm.train.InnerOptimizer;
import org.estafette.device.Device;
import org.estafette.device.FrozenMatrix;
import org.estafette.memory.Footprint;
import org.estafette.memory.Footprint.Place;
import org.estafette.memory.Layout;
import org.estafette.memory.TensorSpec;
import org.estafette.training.config.RunConfig;
import org.estafette.training.feature.stages.StagesSection.Activations;
import org.estafette.training.machine.DeviceCosts;
import org.estafette.training.method.ConfiguredMethods;
import org.estafette.training.model.ConfiguredModel;
import org.estafette.training.plan.RunPlan;

/** What the layers of the configured model cost. Work is counted in multiply-adds. Thread-safe. */
final class StageCosts implements LayerCosts {
  private record Share(LayerRange range, int stage, int stages, boolean recompute) {}

  private record Shape(int length, boolean recompute) {}

  private final RunConfig config;
  private final ConfiguredModel model;
  private final Device device;
  private final Schedule schedule;
  private final InnerOptimizer optimizer;
  private final BiFunction<Integer, Boolean, MicroBatches> microBatches;
  private final DecoderStages whole;
  private final boolean slowLinks;
  private final double blockCost;
  private final double outputCost;
  private final Map<Shape, DecoderStages> shapes = new ConcurrentHashMap<>();
  private final Map<Share, Long> known = new ConcurrentHashMap<>();

  /**
   * @param microBatches for a chain of that length, and by whether a stage recomputes
   */
  StageCosts(
      RunPlan plan,
      Dataset dataset,
      ConfiguredModel model,
      Device device,
      BiFunction<Integer, Boolean, MicroBatches> microBatches) {
    this.config = plan.config();
    this.model = model;
    this.device = device;
    this.schedule = ChainSettings.schedule(config);
    this.optimizer = ConfiguredMethods.optimizer(config);
    this.microBatches = microBatches;
    this.whole = divided(config.model().context(), false);
    this.slowLinks =
        switch (StagesSection.of(config).activations()) {
          case FLOAT32 -> false;
          case EIGHT_BIT -> true;
          case AUTO -> plan.othersCanJoin();
        };
    this.blockCost = whole.blockCost();
    this.outputCost = whole.outputCost() * countedShare(dataset);
  }

  private DecoderStages divided(int length, boolean recompute) {
    return shapes.computeIfAbsent(
        new Shape(length, config.model().recompute().orElse(recompute)),
        shape -> {
          try (Model probe = model.shapes(length, shape.recompute())) {
            return FrozenModels.decoder(probe).map(DecoderStages::new).orElseThrow();
          }
        });
  }

  /** The output layer computes only the tokens that enter the loss. */
  private static double countedShare(Dataset dataset) {
    if (!(dataset instanceof ExampleDataset packed)) {
      return 1;
    }
    List<Example> examples = packed.examples().training();
    return (double) examples.stream().mapToLong(Example::counted).sum()
        / Math.max(1, examples.stream().mapToLong(Example::length).sum());
  }

  /** Converts the sizes here, which hold for any host, to those on the local devices. */
  DeviceCosts ofDevice() {
    return new DeviceCosts(device);
  }

  Layout parameters(LayerRange range) {
    return whole.parameters(range);
  }

  StageModel probe(LayerRange range, int sequences, int length) {
    return divided(length, false).create(range, sequences, 1);
  }

  @Override
  public int layers() {
    return whole.layers();
  }

  @Override
  public double work(LayerRange range) {
    return range.size() * blockCost + (range.end() == layers() ? outputCost : 0);
  }

  @Override
  public double boundaryBytes() {
    int width = whole.width();
    return StagesSection.of(config).activations() == Activations.FLOAT32
        ? (double) Float.BYTES * width
        : EightBits.bytes(width);
  }

  @Override
  public long memory(LayerRange range, int stage, int stages, boolean recompute) {
    return known.computeIfAbsent(
        new Share(range, stage, stages, recompute),
        _ -> footprint("", range, stage, stages, recompute).bytes());
  }

  /** What a stage holds, its share of the frozen model included. */
  Footprint footprint(String holder, LayerRange range, int stage, int stages, boolean recompute) {
    MicroBatches step = microBatches.apply(stages, recompute);
    int later = stages - 1 - stage;
    // Links are judged after the layers are placed, and each slow one adds a micro-batch in flight.
    int slow = slowLinks ? later : 0;
    StageNeeds needs = StageNeeds.of(schedule, new Schedule.Position(later, slow, step.count()));
    DecoderStages divided = divided(step.length(), recompute);
    try (StageModel probe = divided.create(range, step.size(), needs.modelSlots())) {
      return Footprint.of(holder, "frozen weights of " + range, Place.FILE, baseBytes(range))
          .plus(DeviceStageWork.footprint(holder, device, probe, optimizer, needs));
    }
  }

  private long baseBytes(LayerRange range) {
    if (config.model().lora().isEmpty()) {
      return 0;
    }
    Layout tensors = whole.baseTensors(range);
    List<String> lookedUp = StageBase.lookedUp(tensors, range.end() == layers());
    long bytes = 0;
    for (TensorSpec tensor : tensors.tensors()) {
      long all = model.baseBytes(tensor.name());
      bytes += lookedUp.contains(tensor.name()) ? Math.min(all, FrozenMatrix.STREAMED_BYTES) : all;
    }
    return bytes;
  }
}
