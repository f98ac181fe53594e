package org.estafette.bench.gpu;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.data.ImageForm;
import org.estafette.algorithm.image.ConvNet;
import org.estafette.algorithm.image.ConvNetConfig;
import org.estafette.algorithm.model.DecoderConfig;
import org.estafette.algorithm.model.DecoderStages;
import org.estafette.algorithm.model.FrozenBase;
import org.estafette.algorithm.model.Gpt;
import org.estafette.algorithm.model.GptConfig;
import org.estafette.algorithm.model.KeyValueCache;
import org.estafette.algorithm.model.LanguageModel;
import org.estafette.algorithm.model.LayerRange;
import org.estafette.algorithm.model.Logistic;
import org.estafette.algorithm.model.Mlp;
import org.estafette.algorithm.model.MlpConfig;
import org.estafette.algorithm.model.Model;
import org.estafette.algorithm.model.Quadratic;
import org.estafette.algorithm.model.QuadraticTerm;
import org.estafette.algorithm.model.StageModel;
import org.estafette.algorithm.model.TextLimits;
import org.estafette.algorithm.model.llama.Llama;
import org.estafette.algorithm.model.llama.LlamaConfig;
import org.estafette.algorithm.model.llama.LlamaConfig.Attention;
import org.estafette.algorithm.model.llama.LlamaVariant;
import org.estafette.algorithm.model.llama.LlamaVariant.Gate;
import org.estafette.algorithm.model.llama.LlamaVariant.Norms;
import org.estafette.algorithm.model.llama.LlamaVariant.Scales;
import org.estafette.algorithm.model.llama.LongRope;
import org.estafette.algorithm.model.llama.Rotary;
import org.estafette.algorithm.model.llama.Rotation;
import org.estafette.algorithm.model.llama.Yarn;
import org.estafette.algorithm.model.lora.FrozenModels;
import org.estafette.algorithm.model.lora.LoraConfig;
import org.estafette.algorithm.model.lora.LoraLayout;
import org.estafette.algorithm.model.lora.LoraModel;
import org.estafette.algorithm.model.lora.LowRank;
import org.estafette.algorithm.model.lora.TokenRows;
import org.estafette.device.Device;
import org.estafette.device.DeviceVector;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Layout;
import org.estafette.memory.StoredWeights;
import org.estafette.memory.TensorSpec;

/** Cases for the loss and gradient of every model. */
final class ModelCases extends Cases {
  private static final int DIMENSION = 24;

  private ModelCases(long seed) {
    super(seed);
  }

  static List<Case> all(long seed) {
    ModelCases c = new ModelCases(seed);
    for (boolean tied : new boolean[] {true, false}) {
      c.gpt(new GptConfig(13, 9, 2, 3, 12, tied), 5);
      c.gpt(new GptConfig(64, 70, 2, 2, 64, tied), 2);
    }
    for (MlpConfig.Activation a : MlpConfig.Activation.values()) {
      MlpConfig config = MlpConfig.of(a, 5, 17, 9, 3);
      c.add("mlp " + a, (d, b) -> new Mlp(d, config, b), c.rows(7, 5, 3), 0);
    }
    ImageForm form = new ImageForm(9, 8, 3);
    for (int groups : new int[] {1, 4}) {
      ConvNetConfig config = new ConvNetConfig(form, List.of(4, 8), groups, 5);
      c.add(
          "convnet groups=" + groups,
          (d, b) -> new ConvNet(d, config, b),
          c.rows(6, form.size(), 5),
          0);
    }
    c.add("logistic", (d, b) -> new Logistic(d, 6, 0.1, b), c.rows(11, 6, 2), 1);
    List<QuadraticTerm> terms = List.of(c.term(20), c.term(9), c.term(31));
    c.add("quadratic", (d, b) -> new Quadratic(d, terms), c.rows(4, DIMENSION, 3), 1);
    // Grouped queries; and biases, normed heads, windows and non-contiguous tensors.
    c.llama(64, 64, 96, new Attention(2, 1, 32, false, false, false), LlamaConfig.ALL, 2);
    c.llama(13, 10, 14, new Attention(4, 2, 6, true, true, true), 5, 5);
    // Between them these have all that other families change.
    Rotation yarn = new Yarn(100, 4, 16, 2, 0.5, true, 1.1);
    Scales scales = new Scales(3, 0.7, 0.5, 0.25);
    c.variant(
        new LlamaVariant(Norms.BOTH, true, false, Gate.GELU, false, 1, scales),
        yarn,
        Rotary.standard());
    Rotation longRope = new LongRope(100, List.of(1.0, 1.5), List.of(2.0, 5.0), 8, 1.2);
    c.variant(
        new LlamaVariant(Norms.AFTER, false, true, Gate.SILU, true, 0.5, Scales.NONE),
        longRope,
        Rotation.NONE);
    c.adapters();
    return c.cases;
  }

  private QuadraticTerm term(int height) {
    float[][] a = new float[height][];
    for (int r = 0; r < height; r++) {
      a[r] = numbers.normal(DIMENSION);
    }
    return new QuadraticTerm(a, numbers.normal(height));
  }

  private Batch.Tokens tokens(int batch, int length, int vocabulary) {
    Batch.Tokens tokens = Batch.Tokens.of(batch, length);
    for (int i = 0; i < tokens.inputs().length; i++) {
      tokens.inputs()[i] = numbers.next(vocabulary);
      tokens.targets()[i] = numbers.next(vocabulary);
    }
    return tokens;
  }

  private void gpt(GptConfig config, int batch) {
    Batch.Tokens tokens = tokens(batch, config.context(), config.vocabulary());
    addDecoder("gpt " + config, (d, b) -> new Gpt(d, config, b), tokens);
  }

  private void llama(
      int vocabulary, int width, int inner, Attention attention, int window, int batch) {
    LlamaConfig config =
        new LlamaConfig(
            vocabulary,
            width,
            inner,
            attention,
            List.of(window, LlamaConfig.ALL),
            Rotary.standard(),
            1e-5,
            attention.bias(),
            !attention.bias());
    llama("llama " + config + " " + attention, config, batch);
  }

  private void variant(LlamaVariant variant, Rotation... rotations) {
    Attention attention = new Attention(2, 1, 8, false, false, true);
    List<Integer> windows = List.of(5, LlamaConfig.ALL);
    llama(
        "llama " + variant,
        new LlamaConfig(
            13, 12, 20, attention, windows, List.of(rotations), 1e-5, false, true, variant),
        1);
  }

  private void llama(String name, LlamaConfig config, int batch) {
    Batch.Tokens tokens = tokens(batch, 41, config.vocabulary());
    addDecoder(name, (d, b) -> new Llama(d, config, TextLimits.of(b, 41)), tokens);
  }

  /**
   * Adapters for all matrices of the blocks and for the tied table, and one tensor in full; or some
   * rows of that table.
   */
  private void adapters() {
    Attention attention = new Attention(2, 1, 32, true, false, true);
    List<Integer> windows = List.of(5, LlamaConfig.ALL);
    adapters(
        new LlamaConfig(64, 64, 96, attention, windows, Rotary.standard(), 1e-5, false, true),
        "model.layers.1.self_attn.k_proj.weight");
    adapters(new GptConfig(13, 41, 2, 3, 12, true), "ln_f.weight");
  }

  private void adapters(DecoderConfig config, String inFull) {
    Layout base = config.layout();
    LoraConfig all = new LoraConfig(3, 6, List.of(LoraConfig.ALL));
    List<LowRank> lowRank =
        new ArrayList<>(new LoraLayout(all, base, config instanceof GptConfig).lowRank());
    lowRank.removeIf(adapter -> adapter.matrix().equals(inFull));
    lowRank.add(new LowRank(base.tensors().getFirst().name(), LowRank.Kind.EMBEDDING, 2, 1.5));
    LoraLayout layout = new LoraLayout(base, lowRank, List.of(inFull), List.of());
    int[] inputs = numbers.below(2 * 41, config.vocabulary());
    Batch.Tokens batch =
        new Batch.Tokens(2, 41, inputs, numbers.below(2 * 41, config.vocabulary()));
    addAdapted("adapters of ", config, layout, batch);
    TokenRows rows = new TokenRows(base.tensors().getFirst().name(), List.of(11, 1, 2));
    addAdapted(
        "trained rows of ",
        config,
        new LoraLayout(base, List.of(), List.of(), List.of(rows)),
        batch);
    add("streamed base of " + config, s -> streamed(s, config, inputs));
  }

  private void addAdapted(
      String name, DecoderConfig config, LoraLayout layout, Batch.Tokens batch) {
    addDecoder(
        name + config,
        (d, b) -> {
          LanguageModel model = config.create(d, TextLimits.of(b, 41));
          Float32Vector weights = Float32Vector.allocate(config.layout().length());
          model.initialize(weights, 1);
          return new LoraModel(d, model, layout, weights);
        },
        batch);
  }

  private static void streamed(Side s, DecoderConfig config, int[] tokens) {
    LanguageModel model = config.create(s.device, TextLimits.ofOneText(41));
    Float32Vector weights = Float32Vector.allocate(model.layout().length());
    model.initialize(weights, 1);
    try (FrozenBase base =
            FrozenBase.streamed(s.device, StoredWeights.of(model.layout(), weights));
        Model plain = FrozenModels.plain(s.device, model, base)) {
      s.result(plain.loss(new Batch.Tokens(1, 41, tokens, tokens), new DeviceVector(0, 0)));
    }
  }

  /** Adds a case with the tokens as a text, and some with them as packed examples. */
  private void addDecoder(String name, BiFunction<Device, Integer, Model> make, Batch.Tokens text) {
    add(name, make, text, 0);
    int[] targets = text.targets().clone();
    for (int i = 0; i < targets.length; i++) {
      if (i % text.length() >= text.length() - 2) {
        targets[i] = Batch.Tokens.PADDING;
      } else if (i % 23 == 6) {
        targets[i] = Batch.Tokens.END;
      } else if (i % 7 < 3) {
        targets[i] = Batch.Tokens.IGNORED;
      }
    }
    Batch packed = new Batch.Tokens(text.size(), text.length(), text.inputs(), targets);
    int[] alike = new int[targets.length];
    for (int i = 0, position = 0; i < alike.length; i++) {
      alike[i] = text.inputs()[position < 10 ? position : i];
      position = targets[i] < Batch.Tokens.IGNORED ? 0 : position + 1;
    }
    Batch.Tokens sharing = new Batch.Tokens(text.size(), text.length(), alike, targets);
    add(name + ", packed with shared beginnings", make, sharing, 0);
    add(name + ", packed", make, packed, 0);
    if (name.startsWith("adapters")) {
      add(name + ", in two stages", s -> staged(s, make, sharing));
    }
  }

  /** The loss and both gradients of a model with two blocks. */
  private static void staged(Side s, BiFunction<Device, Integer, Model> make, Batch.Tokens batch) {
    try (Model model = make.apply(s.device, batch.size())) {
      DecoderStages stages = FrozenModels.decoder(model).map(DecoderStages::new).orElseThrow();
      try (StageModel first = stages.create(new LayerRange(0, 1), batch.size(), 2);
          StageModel last = stages.create(new LayerRange(1, 2), batch.size(), 1)) {
        DeviceVector x = s.of(new Numbers(1).normal(first.layout().length(), 0.02));
        DeviceVector y = s.of(new Numbers(2).normal(last.layout().length(), 0.02));
        DeviceVector dx = s.empty(x.length());
        DeviceVector dy = s.empty(y.length());
        DeviceVector boundary = s.empty(first.boundary(batch));
        first.beginGradient(dx);
        last.beginGradient(dy);
        first.forward(1, batch, x, null, boundary);
        s.result(last.lossAndBackward(batch, y, boundary, 1, boundary));
        first.backward(1, x, boundary, null);
        first.endGradient();
        last.endGradient();
        s.result(dx);
        s.result(dy);
      }
    }
  }

  /** The logits after a prefill, and after two more tokens decoded with the cache. */
  private static void continued(
      Side s, LanguageModel model, int[] tokens, DeviceVector parameters) {
    float[] logits = new float[model.vocabulary()];
    int first = model.context() - 2;
    try (KeyValueCache cache = model.newCache()) {
      for (int end = first; end <= model.context(); end++) {
        int count = end == first ? first : 1;
        model.logits(tokens, end - count, count, parameters, cache, logits);
        s.result(s.of(logits));
      }
    }
  }

  private Batch.Rows rows(int size, int width, int classes) {
    return new Batch.Rows(
        size, width, numbers.normal((long) size * width), numbers.below(size, classes));
  }

  /**
   * @param deviation standard deviation of the parameters; 0 for the model's initial parameters
   *     with small noise
   */
  private void add(
      String name, BiFunction<Device, Integer, Model> make, Batch batch, double deviation) {
    long seed = numbers.next(1 << 30);
    cases.add(
        new Case(
            name,
            s -> {
              try (Model model = make.apply(s.device, batch.size())) {
                Float32Vector x = Float32Vector.allocate(model.layout().length());
                model.initialize(x, seed);
                float[] by = new Numbers(seed).normal(x.length(), deviation > 0 ? deviation : 0.02);
                for (TensorSpec t : model.layout().tensors()) {
                  for (long i = t.offset(); i < t.offset() + t.size(); i++) {
                    x.set(i, x.get(i) + by[(int) i]);
                  }
                }
                DeviceVector parameters = s.of(new float[(int) x.length()]);
                s.device.upload(x, parameters);
                DeviceVector gradient = s.empty(x.length());
                s.result(model.lossAndGradient(batch, parameters, gradient));
                s.result(gradient);
                s.result(model.loss(batch, parameters));
                if (model instanceof LanguageModel texts && batch instanceof Batch.Tokens tokens) {
                  continued(s, texts, tokens.inputs(), parameters);
                }
              }
            },
            name.startsWith("convnet") || name.contains("RELU")));
  }
}
