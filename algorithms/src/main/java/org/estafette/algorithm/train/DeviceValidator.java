package org.estafette.algorithm.train;

import java.util.Objects;
import org.estafette.algorithm.data.Batch;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.loss.LossModel;
import org.estafette.algorithm.model.Decoder;
import org.estafette.algorithm.model.Generator;
import org.estafette.algorithm.model.LanguageModel;
import org.estafette.algorithm.model.Model;
import org.estafette.algorithm.model.Score;
import org.estafette.algorithm.model.lora.LoraModel;
import org.estafette.device.Device;
import org.estafette.device.DeviceArena;
import org.estafette.device.DeviceVector;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Footprint;
import org.estafette.memory.Footprint.Place;
import org.estafette.notice.Require;
import org.jspecify.annotations.Nullable;

/**
 * Measures a model on validation data. It holds the model's activations and at most one vector,
 * none for a decoder on the CPU. Used by one thread at a time.
 */
public final class DeviceValidator implements LocalScorer {
  private final Device device;
  private final Model model;
  private final Dataset data;
  private final Batch batch;
  private final Plan plan;
  private final DeviceArena arena;

  /** Keeps the memory to which {@link #parameters} points reachable. */
  @SuppressWarnings("UnusedVariable")
  private @Nullable Float32Vector loaded;

  private @Nullable DeviceVector parameters;

  /**
   * The elements of the arena.
   *
   * @param copy the elements of a copy of the parameters; 0 if they are read in place
   */
  private record Plan(long copy, long activations) {
    static Plan of(Device device, Model model) {
      // A user's model might write to the parameters, which others read at the same time.
      boolean inPlace = TrainerVectors.computesOnHost(device) && bare(model) instanceof Decoder;
      return new Plan(
          inPlace ? 0 : TrainerVectors.aligned(model.layout().length()),
          TrainerVectors.activations(model));
    }
  }

  /**
   * Allocates all memory.
   *
   * @param model used by this validator only, and closed with it, even if this throws
   * @throws org.estafette.device.DeviceMemoryException if the device has too little memory
   */
  public DeviceValidator(Device device, Model model, Dataset data, int batchSize) {
    this.device = device;
    this.model = model;
    this.data = data;
    DeviceArena allocated = null;
    try {
      DeviceTrainer.checkExamples(model, data);
      this.batch = data.newBatch(batchSize);
      this.plan = Plan.of(device, model);
      allocated =
          device.allocate(
              "the validation of " + model.layout() + " with " + model.memory().purpose(),
              Math.addExact(plan.copy(), plan.activations()));
      if (plan.activations() > 0) {
        model.memory().workIn(allocated.all().slice(plan.copy(), plan.activations()));
      }
      this.arena = allocated;
    } catch (RuntimeException | Error e) {
      model.close();
      if (allocated != null) {
        allocated.close();
      }
      throw e;
    }
  }

  /** What a validator of that model holds. Allocates nothing. */
  public static Footprint footprint(String holder, Device device, Model model) {
    Plan plan = Plan.of(device, model);
    return Footprint.of(holder, "parameters", Place.DEVICE, Float.BYTES * plan.copy())
        .plus(Footprint.of(holder, "activations", Place.DEVICE, Float.BYTES * plan.activations()));
  }

  private static Model bare(Model model) {
    return model instanceof LossModel wrapped ? wrapped.model() : model;
  }

  /** Sets the parameters to measure. They must not change while they are measured or sampled. */
  @Override
  public void load(Float32Vector from) {
    long length = model.layout().length();
    Require.argument(
        from.length() == length, "parameters: length=%s (expected %s)", from.length(), length);
    if (plan.copy() == 0) {
      loaded = from;
      parameters = TrainerMemory.inPlace(from);
    } else {
      parameters = arena.all().slice(0, length);
      device.upload(from, parameters);
    }
  }

  /** The loaded parameters on the device, for sampling; only to be read. */
  public DeviceVector parameters() {
    return Objects.requireNonNull(parameters, "parameters before load");
  }

  /** The model without the loss that wraps it, for sampling. */
  public Model model() {
    return bare(model);
  }

  /** See {@link DeviceTrainer#score}. */
  @Override
  public Score score(long batches) {
    return pass().score(batches);
  }

  /** Measures one of the batches over which {@link #score} is the mean. */
  @Override
  public Measurement measureBatch(long index) {
    return pass().measureBatch(index);
  }

  /** Measures a batch of the caller's, in which at least one token counts. */
  @Override
  public Measurement measure(Batch given) {
    return pass().measure(given);
  }

  @Override
  public Measurement measure(long batches) {
    return pass().measure(batches);
  }

  @Override
  public @Nullable Generator generator() {
    return generator(model(), parameters());
  }

  /** Continues texts with any model; null if it writes none. */
  public static @Nullable Generator generator(Model model, DeviceVector parameters) {
    return switch (model) {
      case LanguageModel language -> new Generator(language, parameters);
      case LoraModel adapted -> adapted.generator(parameters);
      default -> null;
    };
  }

  private ValidationPass pass() {
    return new ValidationPass(model, data, batch, parameters());
  }

  @Override
  public void close() {
    model.close();
    arena.close();
  }
}
