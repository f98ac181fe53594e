package org.estafette.training.engine;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.estafette.algorithm.codec.PushEncoder;
import org.estafette.algorithm.reward.RewardTask;
import org.estafette.algorithm.train.DeviceTrainer;
import org.estafette.algorithm.train.LocalScorer;
import org.estafette.algorithm.train.LocalTrainer;
import org.estafette.memory.Footprint;
import org.estafette.notice.Notice;
import org.estafette.training.feed.Feed;
import org.estafette.training.machine.ProofModel;
import org.estafette.training.machine.WorkerDevices;
import org.estafette.training.method.ConfiguredMethods;
import org.estafette.training.model.ConfiguredModel;
import org.estafette.training.model.RunSize;
import org.estafette.training.plan.Choice;
import org.estafette.training.plan.Objective;
import org.estafette.training.plan.Refinement;
import org.estafette.training.plan.RunPlan;
import org.jspecify.annotations.Nullable;

/**
 * Computes the steps of a node's workers, and the scores of its validations. Servers, workers and
 * the cluster know no more of an engine than this.
 *
 * <p>To add one, implement this in a new package below {@code training.engine}, with a {@code
 * LocalTrainer} for the rounds and a {@code Scorer} for validation, as {@code JavaEngine} does.
 * Declare the key that asks for it, add a constant with what it offers to {@code EngineKind}, and
 * choose that in {@code EngineKind.asked}. Add its case to {@code RunBuilder.engine}, give it an
 * entry in the tests' {@code ChoiceExample}, and run {@code dev/docs}. An engine with devices of
 * its own also needs a place in {@code EngineChoice} and {@code ChosenEngine}.
 */
public interface Engine extends AutoCloseable {
  /**
   * What any engine is made from.
   *
   * @param rewards empty unless the run learns from rewards
   * @param size with which this machine computes
   * @param streamsBase whether a validation reads the frozen weights from disk each time
   * @param notices receives lines for the user
   */
  record Setup(
      RunPlan plan,
      Feed feed,
      Optional<RewardTask> rewards,
      ConfiguredModel model,
      RunSize size,
      boolean streamsBase,
      WorkerDevices devices,
      Consumer<Notice> notices) {
    /**
     * Whether the data and the methods allow steps on parts of batches. Another loss may rely on
     * the size of its batches.
     */
    public boolean allowsParts() {
      return feed.divisible()
          && Stream.<Choice>of(Objective.OTHER, Refinement.GLOBAL_BATCH).noneMatch(plan::has)
          && plan.choices().stream().noneMatch(Choice::needsWholeBatches)
          && DeviceTrainer.allowsParts(
              ConfiguredMethods.trainer(plan.config(), 1, null).optimizer());
    }
  }

  /** Where the vectors of a round lie. */
  enum Site {
    /** In the memory of this JVM. */
    CPU,
    /** On a GPU of this JVM. */
    GPU,
    /** In another process. */
    PROCESS
  }

  /**
   * What an engine holds at its peak.
   *
   * @param shared once in each JVM, such as the frozen base
   * @param streamed takes its place in a JVM that only validates
   * @param loss what the loss keeps once in each JVM, such as the model that the run began with
   * @param worker for each worker, apart from its exchange
   * @param scorer without the parameters that it is given
   */
  record Memory(
      Footprint shared, Footprint streamed, Footprint loss, Footprint worker, Footprint scorer) {}

  /**
   * A new trainer for one worker.
   *
   * @param index of the worker at this node; decides its device or process
   * @param encoder of the worker; null if its pushes are not encoded
   */
  LocalTrainer newTrainer(int index, @Nullable PushEncoder encoder);

  /** The same in virtual time, where the workers take turns on the first device. */
  default LocalTrainer newSimulatedTrainer(int slot, @Nullable PushEncoder encoder) {
    return newTrainer(0, encoder);
  }

  /**
   * Whether its trainers take exactly the {@linkplain org.estafette.algorithm.train.StepSamples
   * samples} that an order names, down to one in a step. Otherwise they must be given whole steps.
   */
  default boolean divides() {
    return false;
  }

  /** The work of that worker's mean step, where a step of the full model has 1. */
  default double workOf(int slot) {
    return 1;
  }

  /** Whether it has a {@linkplain #newScorer scorer}. Otherwise the workers validate in turn. */
  boolean scores();

  /** A new model for validation and samples, which holds no memory for training. */
  LocalScorer newScorer();

  /** A smaller model that it trains inside the full one. */
  default Optional<Submodel> submodel() {
    return Optional.empty();
  }

  /** Whether stored weights can stand in for the parameters when the loss is only measured. */
  default boolean isMappable() {
    return false;
  }

  /** A scorer on stored weights of the run's layout, if it {@link #isMappable}. */
  default LocalScorer newScorer(MappedModel weights) {
    throw new UnsupportedOperationException("this engine maps no weights");
  }

  /** Computed without allocating. */
  Memory memory();

  /**
   * Tells an engine that allocates as it goes that the plan has chosen its size.
   *
   * @param spareBytes of main memory that the run may use beyond its plan
   * @param gpuBytes that are planned on a GPU
   */
  default void keepToPlan(long spareBytes, long gpuBytes) {}

  /** Where its trainers keep their vectors. */
  Site site();

  /** Does what takes long and is needed once, so that no worker has to wait for it. */
  default void prepare() {}

  /**
   * The speed of its first device on a small model, with the threads of one worker, or NaN. Ask
   * before {@link #prepare}, and only if workers compute here.
   */
  default double tokensPerSecond(ProofModel model) {
    throw new UnsupportedOperationException("this engine takes no steps itself");
  }

  /**
   * What a device in another process has shown.
   *
   * @param settings its precision and optional settings, which a fallback may have changed
   * @param peakBytes the most that it has held on a GPU; 0 for the CPU
   * @param expansionTokens expanding a matrix from q4_0 takes as long as multiplying it by so many
   *     tokens; NaN if there is no room to try
   */
  record Diagnosis(String settings, long peakBytes, double expansionTokens) {}

  /** Measures its first device, which takes seconds; empty unless that has a running process. */
  default Optional<Diagnosis> diagnose() {
    return Optional.empty();
  }

  /** What it computes on, for users: one line for each fact. */
  Map<String, String> facts();

  /** Those of its facts, apart from the device, that a node tells when it joins a run. */
  default List<Notice> introduction() {
    return List.of();
  }

  /** The models of the GPUs that so many workers use, such as "NVIDIA GeForce RTX 3060". */
  default List<String> gpus(int workers) {
    return List.of();
  }

  /** Starts no more processes, because the run is ending. */
  default void stopLaunching() {}

  /** Its trainers and scorers must be closed first. */
  @Override
  void close();

  /**
   * Whether its trainers hand their rounds to the user's own programs. These cannot be restarted
   * like a trainer of ours, and a worker ends when its program does.
   */
  default boolean runsPrograms() {
    return false;
  }
}
