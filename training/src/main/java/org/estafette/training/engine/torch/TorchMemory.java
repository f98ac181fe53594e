package org.estafette.training.engine.torch;

import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.estafette.format.model.ModelArchitecture;
import org.estafette.memory.Footprint;
import org.estafette.memory.Footprint.Place;
import org.estafette.memory.HiddenWeights;
import org.estafette.memory.Layout;
import org.estafette.memory.TensorSpec;
import org.estafette.training.engine.Engine;
import org.estafette.training.model.ConfiguredModel;
import org.estafette.training.model.ModelSpec;
import org.estafette.training.model.RunSize;
import org.estafette.training.plan.Objective;

/**
 * Estimates what the engine holds. PyTorch allocates as it goes, so this is rougher than the plan
 * of the built-in engine; on a GPU, the engine saves more by itself if that turns out to be needed.
 */
record TorchMemory(Engine.Setup setup, TorchDevices devices) {
  private static final String ENGINE = "PyTorch";
  private static final Pattern IN_LAYER = Pattern.compile("\\.\\d+\\.");

  /** The interpreter with its libraries, as measured on Linux. */
  private static final long RUNTIME = 800_000_000;

  /** What a GPU's libraries add in main memory, and on the GPU for kernels, logits and gaps. */
  private static final long FOR_GPU = 700_000_000;

  /** Numbers that autograd keeps, for each input and output of a hidden matrix. */
  private static final double KEPT = 1.3;

  /**
   * @param workerVectors of the model's size that a worker keeps on the device
   * @param inJava what its trainer holds in this process
   */
  Engine.Memory of(int workerVectors, Footprint inJava) {
    long vector = Float.BYTES * setup.model().layout().length();
    long gpu = devices.gpus() == 0 ? 0 : FOR_GPU;
    boolean pairs = setup.plan().objective() == Objective.PREFERENCES;
    // A JVM starts a process for each further device only if it has the workers for it.
    long further = (RUNTIME + gpu) * (devices.count() - 1) / devices.count();
    Footprint shared =
        Footprint.of(ENGINE, "Python and its libraries", Place.HOST, RUNTIME + gpu)
            .plus(Footprint.of(ENGINE, "kernels and workspace", Place.DEVICE, gpu))
            .plus(Footprint.of("base", "frozen weights", Place.DEVICE, baseBytes()))
            .plus(Footprint.of(ENGINE, "expanded weights", Place.DEVICE, expandedBytes()))
            .plus(Footprint.of(ENGINE, "activations", Place.DEVICE, activationBytes(pairs)))
            .plus(
                Footprint.of(
                    "loss", "the engine's reference model", Place.DEVICE, pairs ? vector : 0));
    return new Engine.Memory(
        shared,
        shared,
        Footprint.of("loss", "the model that the run began with", Place.HOST, pairs ? vector : 0),
        Footprint.of("worker", "vectors in the engine", Place.DEVICE, workerVectors * vector)
            .plus(Footprint.of(ENGINE, "Python for further devices", Place.HOST, further))
            .plus(inJava),
        Footprint.of("validation", "parameters", Place.DEVICE, vector));
  }

  private long baseBytes() {
    ConfiguredModel model = setup.model();
    Layout base = model.spec().base();
    if (model.spec().adapters().isEmpty()) {
      return elementBytes() == Float.BYTES ? 0 : 2 * base.length(); // Autocast rounds a copy.
    }
    return base.tensors().stream()
        .mapToLong(t -> Math.min(model.baseBytes(t.name()), elementBytes() * t.size()))
        .sum();
  }

  /** A base that is smaller than its products need is expanded, at most one layer at a time. */
  private long expandedBytes() {
    List<TensorSpec> tensors = setup.model().spec().base().tensors();
    long inLayers =
        tensors.stream()
            .filter(t -> IN_LAYER.matcher(t.name()).find())
            .mapToLong(TensorSpec::size)
            .sum();
    boolean expands =
        setup.model().spec().adapters().isPresent()
            && baseBytes() < elementBytes() * setup.model().spec().base().parameters();
    return expands ? elementBytes() * inLayers / layers() : 0;
  }

  /** What a token keeps in a layer's routed experts, which are not among the hidden matrices. */
  private long numbersOfExperts() {
    Map<String, Object> whole = setup.model().spec().transformersConfig();
    Map<?, ?> text = whole.get("text_config") instanceof Map<?, ?> inner ? inner : whole;
    long inner = size(text, "moe_intermediate_size", size(text, "intermediate_size", 0));
    return size(text, "num_experts_per_tok", 0) * (3 * size(text, "hidden_size", 0) + 4 * inner);
  }

  private static long size(Map<?, ?> config, String key, long otherwise) {
    return config.get(key) instanceof Number number ? number.longValue() : otherwise;
  }

  private int layers() {
    ConfiguredModel model = setup.model();
    return Math.max(1, model.form().map(ModelArchitecture::layers).orElse(model.spec().layers()));
  }

  private int elementBytes() {
    return devices.of(0).precision().equals("float32") ? Float.BYTES : 2;
  }

  private long activationBytes(boolean pairs) {
    RunSize size = setup.size();
    ModelSpec spec = setup.model().spec();
    List<HiddenWeights> hidden = spec.base().hidden();
    int layers = layers();
    double numbers =
        KEPT * hidden.stream().mapToLong(h -> h.rows() + h.columns()).sum()
            + layers * numbersOfExperts();
    if (size.recompute()) {
      // Each layer's input is about a twentieth of it, and the backward pass holds one layer twice.
      numbers *= Math.min(1, 0.05 + 2.0 / layers);
    }
    // Short chats need more than their longest sequence explains, so it counts twice.
    long length = Math.min(size.context(), 2L * setup.feed().filledLength(size.context()));
    long tokens = Math.max(Passes.of(size, devices.of(0)).tokens(), (pairs ? 2 : 1) * length);
    // Norms compute in float32 whatever the precision.
    return (long) (tokens * numbers * Math.max(3, elementBytes()));
  }
}
