package org.estafette.training.engine.torch;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.estafette.algorithm.data.ExampleDataset;
import org.estafette.algorithm.reward.RewardTask;
import org.estafette.kernel.WeightFormat;
import org.estafette.memory.Footprint;
import org.estafette.memory.Footprint.Place;
import org.estafette.memory.TensorSpec;
import org.estafette.notice.Notice;
import org.estafette.notice.Topic;
import org.estafette.platform.Platform;
import org.estafette.training.config.section.EvaluationSection;
import org.estafette.training.engine.Engine;
import org.estafette.training.model.ConfiguredModel;

/**
 * What the engine holds at one size of a run, according to a trace of its largest pass.
 *
 * <p>Frozen matrices are expanded only while they are used. Logits are computed in chunks, unless
 * the head has an adapter or does more than scale and cap. Frozen, untied embeddings of 134 million
 * weights or more, such as Gemma 4's per-layer table, stay in main memory.
 */
final class TorchMemory {
  private static final String ENGINE = "PyTorch";

  /** The interpreter with its libraries, as measured on Linux. */
  private static final long RUNTIME = 800_000_000;

  /** What a GPU's libraries add in main memory, and on the GPU for kernels and workspace. */
  private static final long FOR_GPU = 700_000_000;

  /** Of a pass with more tokens only some rows are traced, since the others take as much. */
  private static final int MOST_TRACED = 1 << 14;

  /** The most bytes for the keys and values of answers that are written together. */
  private static final long CACHE = 1 << 30;

  /**
   * The most bytes for the copies of {@code prepacked.py}, which take seconds for each gigabyte.
   */
  private static final long PREPACKED = 3L << 29;

  /** The most answers that {@code sampler.py} writes together. */
  private static final int MOST_ROWS = 256;

  /** While a token is drawn: the logits, the log-probabilities and their running sums. */
  private static final int LOGIT_COPIES = 3;

  private final Engine.Setup setup;
  private final TorchDevices devices;
  private final MemoryTrace trace;
  private final long activations;

  /** Takes seconds, unless the machine remembers the trace. */
  TorchMemory(Engine.Setup setup, TorchDevices devices, Recipe recipe, TorchObjective objective) {
    this.setup = setup;
    this.devices = devices;
    Passes passes = Passes.of(setup, devices.of(0));
    int longest =
        Math.max(
            setup.feed().longestExample(setup.size().context()),
            rollouts().map(RewardTask.Size::tokens).orElse(0));
    int rows = Math.max(objective.fewestExamples(), passes.tokens() / longest);
    boolean packs = setup.feed().dataset() instanceof ExampleDataset;
    // Shorter examples can fill what the longest leave of a pass.
    int length = packs ? Math.max(longest, passes.tokens() / rows) : longest;
    int traced = Math.clamp(MOST_TRACED / length, 1, rows);
    Map<String, Object> request = request(recipe, setup.model());
    request.put("op", "trace");
    request.put("sequences", traced);
    request.put("sequence_length", length);
    request.put("packs", packs);
    request.put("recomputes", passes.recompute());
    request.put("answers", !evaluation().judge().isEmpty() || rollouts().isPresent());
    this.trace = devices.trace(request);
    this.activations = withGaps(trace.activations() * rows / traced);
  }

  /**
   * Adds the gaps that an allocator leaves between tensors. Those of a CPU's heap were measured on
   * Linux. Those of a GPU are a guess: it frees its cache before it fails.
   */
  private long withGaps(long bytes) {
    return bytes
        + (devices.gpus() == 0 ? bytes / 2 + Math.min(bytes, 150_000_000) : bytes * 15 / 100);
  }

  private static Map<String, Object> request(Recipe recipe, ConfiguredModel model) {
    List<TensorSpec> base = frozen(model);
    Map<String, Object> stored = new HashMap<>();
    for (TensorSpec tensor : base) {
      stored.put(
          tensor.name(),
          Map.of("shape", tensor.shape(), "format", model.baseFormat(tensor.name()).toString()));
    }
    Map<String, Object> request = new HashMap<>(recipe.request(base));
    request.put("stored", stored);
    return request;
  }

  /** What the trace has shown that users should know. */
  List<Notice> notices() {
    List<Notice> notices = new ArrayList<>();
    trace.slowPaths().forEach(path -> notices.add(Notice.note(path).about(Topic.SLOW_PATH)));
    if (!trace.routerNote().isEmpty()) {
      notices.add(Notice.note(trace.routerNote()));
    }
    if (!trace.routerCaution().isEmpty()) {
      notices.add(Notice.caution(trace.routerCaution()));
    }
    if (!trace.failure().isEmpty()) {
      notices.add(
          Notice.caution(
              "the memory plan is too low, because this model cannot be traced without its weights"
                  + " ("
                  + trace.failure()
                  + "); if memory runs out, use --set model.recompute=true"));
    }
    return notices;
  }

  /**
   * @param workerVectors of the model's size that a worker keeps on the device
   * @param inJava what its trainer holds in this process
   */
  Engine.Memory of(int workerVectors, Footprint inJava) {
    long vector = Float.BYTES * setup.model().layout().length();
    long reference = setup.plan().needsReference() ? vector : 0;
    long gpu = devices.gpus() == 0 ? 0 : FOR_GPU;
    // A JVM starts a process for each further device only if it has the workers for it.
    long further =
        (RUNTIME + gpu + trace.tables() + trace.loading())
            * (devices.count() - 1)
            / devices.count();
    // Loading, steps and answers take turns, so in the same memory only the largest counts.
    long sampling = rollouts().map(this::samplingBytes).orElse(0L);
    long answers = Math.max(0, answerBytes() - activations - sampling);
    boolean casts =
        rollouts().isPresent()
            && !frozen(setup.model()).isEmpty()
            && !devices.of(0).precision().equals(TorchDevice.FLOAT32);
    boolean onePool = devices.gpus() == 0 || devices.shareMemory();
    long loading = Math.max(0, trace.loading() - (onePool ? activations + sampling + answers : 0));
    Footprint shared =
        Footprint.of(ENGINE, "Python and its libraries", Place.HOST, RUNTIME + gpu)
            .plus(Footprint.of(ENGINE, "kernels and workspace", Place.DEVICE, gpu))
            .plus(Footprint.of("base", "frozen weights", Place.DEVICE, trace.weights()))
            .plus(Footprint.of("base", "lookup tables", Place.HOST, trace.tables()))
            .plus(
                Footprint.of("base", "a copy for faster sampling", Place.DEVICE, prepackedBytes()))
            .plus(Footprint.of("base", "more while it loads", Place.HOST, loading))
            .plus(Footprint.of(ENGINE, "activations", Place.DEVICE, activations))
            .plus(Footprint.of(ENGINE, "KV cache of sampled answers", Place.DEVICE, sampling))
            .plus(Footprint.of(ENGINE, "adapters in 16 bits", Place.DEVICE, casts ? vector / 2 : 0))
            .plus(Footprint.of("loss", "the engine's reference model", Place.DEVICE, reference));
    return new Engine.Memory(
        shared,
        shared,
        Footprint.of("loss", "reference model", Place.HOST, reference),
        Footprint.of("worker", "vectors in the engine", Place.DEVICE, workerVectors * vector)
            .plus(Footprint.of(ENGINE, "Python for further devices", Place.HOST, further))
            .plus(inJava),
        Footprint.of("validation", "parameters", Place.DEVICE, vector)
            .plus(Footprint.of("validation", "more while it answers", Place.DEVICE, answers)));
  }

  /**
   * The most bytes for the keys and values of a batch of answers. A CPU gets no error when memory
   * runs out, so a run that has to recompute gives them only the room of its activations. A GPU
   * tries all answers of a step at once.
   */
  long cacheLimit() {
    long step = rollouts().map(size -> cacheOfText(size.tokens()) * rows(size)).orElse(0L);
    return devices.gpus() == 0 ? plannedCache() : Math.max(CACHE, step);
  }

  /** A sliding window's cache is counted in full, so the result is too high for long texts. */
  private long cacheOfText(long tokens) {
    return trace.cachePerToken() * tokens + trace.cachePerText();
  }

  /** The part of a GPU's spare bytes in which a run with rewards keeps its base expanded. */
  long expandedBytes(long spare) {
    int bytes = devices.of(0).precision().equals(TorchDevice.FLOAT32) ? Float.BYTES : Short.BYTES;
    long all = bytes * frozen(setup.model()).stream().mapToLong(TensorSpec::size).sum();
    boolean compact = trace.weights() + trace.tables() < 0.75 * all;
    return rollouts().isPresent() && compact
        ? Math.clamp(spare - Math.max(0, cacheLimit() - CACHE), 0, all)
        : 0;
  }

  private long plannedCache() {
    return setup.size().recompute() ? Math.min(CACHE, activations) : CACHE;
  }

  /** A GPU halves a batch of answers until it fits, so it needs room for only one. */
  private long answerBytes() {
    long tokens =
        (long) setup.feed().longestExample(setup.size().context()) + evaluation().answerTokens();
    long one = cacheOfText(tokens);
    int texts = devices.gpus() == 0 ? evaluation().questions() : 1;
    return Math.max(one, Math.min(cacheLimit(), texts * one));
  }

  /** Counts beside the activations, since new prompts are read while other answers are written. */
  private long samplingBytes(RewardTask.Size size) {
    long cache = Math.max(1, cacheOfText(size.tokens()));
    long logits = (long) LOGIT_COPIES * Float.BYTES * setup.model().spec().vocabulary();
    return Math.clamp(plannedCache() / cache, 1, rows(size)) * (cache + logits);
  }

  /** Sampling on a CPU would otherwise expand all weights of 16 bits for each token. */
  long prepackedBytes() {
    ConfiguredModel model = setup.model();
    boolean suits =
        devices.gpus() == 0
            && devices.of(0).precision().equals(TorchDevice.FLOAT32)
            && Platform.current().cpu() == Platform.Cpu.X86_64;
    if (!suits || rollouts().isEmpty() || setup.size().recompute()) {
      return 0;
    }
    Set<WeightFormat> halves = Set.of(WeightFormat.BFLOAT16, WeightFormat.FLOAT16);
    long weights =
        frozen(model).stream()
            .filter(tensor -> halves.contains(model.baseFormat(tensor.name())))
            .mapToLong(TensorSpec::size)
            .sum();
    return Math.min(PREPACKED, Short.BYTES * weights);
  }

  private static List<TensorSpec> frozen(ConfiguredModel model) {
    return model.spec().adapters().isEmpty() ? List.of() : model.spec().base().tensors();
  }

  private int rows(RewardTask.Size size) {
    return Math.min(MOST_ROWS, setup.size().answersAtOnce(size.group()));
  }

  private Optional<RewardTask.Size> rollouts() {
    return setup.rewards().map(RewardTask::size);
  }

  private EvaluationSection evaluation() {
    return setup.plan().config().output().evaluation();
  }
}
