package org.estafette.algorithm.stage.chain;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.data.Example;
import org.estafette.algorithm.model.DecoderConfig;
import org.estafette.algorithm.model.DecoderStages;
import org.estafette.algorithm.model.FrozenBase;
import org.estafette.algorithm.model.GptConfig;
import org.estafette.algorithm.model.LanguageModel;
import org.estafette.algorithm.model.LayerRange;
import org.estafette.algorithm.model.Model;
import org.estafette.algorithm.model.StageModel;
import org.estafette.algorithm.model.TextLimits;
import org.estafette.algorithm.model.llama.LlamaConfig;
import org.estafette.algorithm.model.llama.LlamaVariant;
import org.estafette.algorithm.model.llama.Rotary;
import org.estafette.algorithm.model.lora.FrozenModels;
import org.estafette.algorithm.model.lora.LoraConfig;
import org.estafette.algorithm.model.lora.LoraLayout;
import org.estafette.algorithm.stage.Dsp;
import org.estafette.algorithm.stage.Flush;
import org.estafette.algorithm.stage.Ouroboros;
import org.estafette.algorithm.stage.Schedule;
import org.estafette.algorithm.stage.Stash;
import org.estafette.algorithm.train.AdamW;
import org.estafette.algorithm.train.DeviceTrainer;
import org.estafette.algorithm.train.InnerOptimizer;
import org.estafette.algorithm.train.LocalTrainer;
import org.estafette.algorithm.train.TrainOrder;
import org.estafette.algorithm.train.TrainerOptions;
import org.estafette.device.Device;
import org.estafette.device.Devices;
import org.estafette.kernel.WeightFormat;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Layout;
import org.estafette.memory.StoredMatrix;
import org.estafette.memory.StoredWeights;

/** A tiny model and its data, trained by one machine or by a chain. */
final class ChainFixture implements Dataset, AutoCloseable {
  static final Device DEVICE = Devices.open("cpu");
  static final int LENGTH = 12;
  static final int LAYERS = 4;
  private static final int WIDTH = 32;

  /** Of the tokens in the data, which may be fewer than the model has. */
  private static final int TOKENS = 13;

  DecoderConfig config = llama(TOKENS, true);
  boolean lora;
  boolean packs;
  int batch = 5;
  int microBatch = 2;
  boolean eightBits;
  boolean recompute;
  long seed = 1;
  TrainerOptions options = options(AdamW.withDefaults(0.1), 0.002, 0.5, 0);

  private final List<LocalTrainer> trainers = new ArrayList<>();
  private final List<FrozenBase> bases = new ArrayList<>();
  final List<ShuffledLink> links = new ArrayList<>();

  static TrainerOptions options(InnerOptimizer optimizer, double rate, double clip, int steps) {
    return new TrainerOptions(optimizer, at -> rate / (1 + at / 50), clip, false, steps, null);
  }

  static LlamaConfig llama(int vocabulary, boolean tied) {
    return new LlamaConfig(
        vocabulary,
        WIDTH,
        48,
        new LlamaConfig.Attention(4, 2, 8, false, false, false),
        Collections.nCopies(LAYERS, LlamaConfig.ALL),
        Collections.nCopies(LAYERS, Rotary.standard()),
        1e-5,
        false,
        tied,
        LlamaVariant.PLAIN);
  }

  static GptConfig gpt(boolean tied) {
    return new GptConfig(TOKENS, LENGTH, LAYERS, 2, WIDTH, tied);
  }

  static Schedule schedule(String name) {
    return switch (name) {
      case "flush" -> new Flush();
      case "ouroboros" -> new Ouroboros();
      case "dsp" -> new Dsp(1);
      case "dsp 3" -> new Dsp(3);
      case "stash" -> new Stash(1);
      case "stash 0" -> new Stash(0);
      default -> throw new IllegalArgumentException(name);
    };
  }

  static List<String> schedules() {
    return List.of("flush", "ouroboros", "dsp", "dsp 3", "stash", "stash 0");
  }

  static TrainOrder order(int steps, long from) {
    return new TrainOrder(steps, 0, from, (double) from, 1);
  }

  Model model() {
    LanguageModel plain = config.create(DEVICE, new TextLimits(batch, batch, LENGTH, false));
    if (!lora) {
      return plain;
    }
    Float32Vector values = Float32Vector.allocate(plain.layout().length());
    plain.initialize(values, 5);
    values.scale(3);
    StoredWeights weights =
        new StoredWeights(
            plain.layout(),
            t ->
                new StoredMatrix(
                    values.view(t).segment(),
                    StoredMatrix.rowsOf(t),
                    StoredMatrix.columnsOf(t),
                    WeightFormat.FLOAT32));
    bases.add(new FrozenBase(DEVICE, weights));
    LoraLayout adapters =
        new LoraLayout(
            new LoraConfig(3, 6, List.of(LoraConfig.ALL)),
            config.layout(),
            config instanceof GptConfig);
    return FrozenModels.adapted(DEVICE, plain, adapters, bases.getLast());
  }

  Float32Vector start() {
    try (Model model = model()) {
      Float32Vector x = Float32Vector.allocate(model.layout().length());
      model.initialize(x, 3);
      return x;
    }
  }

  /** One machine, with the start loaded. */
  DeviceTrainer machine() {
    return loaded(new DeviceTrainer(DEVICE, model(), this, batch, options));
  }

  ChainPlan plan(int stages) {
    List<ChainPlan.Member> members = new ArrayList<>();
    for (int s = 0; s < stages; s++) {
      LayerRange range = new LayerRange(s * LAYERS / stages, (s + 1) * LAYERS / stages);
      members.add(new ChainPlan.Member(10 - s, range, eightBits));
    }
    return new ChainPlan(7, members, batch, LENGTH, microBatch);
  }

  /** A chain, with the start loaded. */
  ChainTrainer chain(int stages, Schedule schedule) {
    ChainPlan plan = plan(stages);
    ShuffledLink link = new ShuffledLink(seed);
    links.add(link);
    try (Model whole = model()) {
      DecoderStages parts = FrozenModels.decoder(whole).map(DecoderStages::new).orElseThrow();
      List<Layout> layouts = new ArrayList<>();
      for (int s = 0; s < stages; s++) {
        StageNeeds least = StageNeeds.of(schedule, plan.position(s));
        StageNeeds needs =
            recompute && least.slots() > 1
                ? new StageNeeds(least.slots(), least.stashes(), true, least.last())
                : least;
        StageModel model =
            parts.create(plan.stages().get(s).layers(), microBatch, needs.modelSlots());
        layouts.add(model.layout());
        link.add(plan, schedule, new DeviceStageWork(DEVICE, model, options.optimizer(), needs));
      }
      return loaded(
          new ChainTrainer(
              plan, schedule, whole.layout(), layouts, this::fill, options, DEVICE, link));
    }
  }

  private <T extends LocalTrainer> T loaded(T trainer) {
    trainers.add(trainer);
    trainer.load(start());
    return trainer;
  }

  static Float32Vector delta(LocalTrainer trainer) {
    Float32Vector delta = Float32Vector.allocate(trainer.dimension());
    trainer.pseudoGradient(delta);
    return delta;
  }

  /** ‖a − b‖ / ‖b‖. */
  static double distance(FlatVector a, FlatVector b) {
    Float32Vector difference = Float32Vector.allocate(a.length());
    difference.difference(a, b);
    return Math.sqrt(difference.squaredNorm() / b.squaredNorm());
  }

  @Override
  public int shards() {
    return 1;
  }

  @Override
  public long shardTokens(int shard) {
    return 1 << 20;
  }

  @Override
  public Batch newBatch(int size) {
    return Batch.Tokens.of(size, LENGTH);
  }

  /** Tokens count upwards, with some noise. Of packs, some are empty, and so is every 7th batch. */
  @Override
  public void fill(Batch into, int shard, long step) {
    Batch.Tokens tokens = (Batch.Tokens) into;
    SplittableRandom random = new SplittableRandom(step);
    Arrays.fill(tokens.inputs(), 0);
    Arrays.fill(tokens.targets(), Batch.Tokens.PADDING);
    for (int at = 0; at < tokens.tokens(); at += LENGTH) {
      if (!packs) {
        int[] text = text(random, LENGTH + 1);
        System.arraycopy(text, 0, tokens.inputs(), at, LENGTH);
        System.arraycopy(text, 1, tokens.targets(), at, LENGTH);
      } else if (step % 7 != 3 && random.nextInt(4) > 0) {
        int first = 3 + random.nextInt(4);
        chat(random, first).copyTo(tokens, at);
        chat(random, 3 + random.nextInt(4)).copyTo(tokens, at + first);
      }
    }
  }

  private static int[] text(SplittableRandom random, int length) {
    int[] text = random.ints(length, 0, TOKENS).toArray();
    for (int i = 1; i < length; i++) {
      text[i] = random.nextInt(4) == 0 ? text[i] : (text[i - 1] + 1) % TOKENS;
    }
    return text;
  }

  private static Example chat(SplittableRandom random, int length) {
    BitSet counted = new BitSet();
    counted.set(1 + random.nextInt(length - 1), length);
    return new Example(text(random, length), counted);
  }

  @Override
  public void fillValidation(Batch into, long step) {
    fill(into, 0, -1 - step);
  }

  @Override
  public long validationBatches(int batchSize) {
    return 20;
  }

  /** Closes the trainers, and checks that no lease is left. */
  @Override
  public void close() {
    trainers.forEach(LocalTrainer::close);
    bases.forEach(FrozenBase::close);
    assertThat(links).allSatisfy(link -> assertThat(link.leases).as("open leases").isZero());
  }
}
