package org.estafette.training.config.rule;

import org.jspecify.annotations.Nullable;

/**
 * The facts that rules may use. Each is null until somebody has looked, and the rules that need it
 * do not apply until then.
 */
public record Known(@Nullable Model model, @Nullable Data data, @Nullable Machine machine) {
  public static final Known NOTHING = new Known(null, null, null);

  /**
   * The stored model that a fine-tune starts from.
   *
   * @param positions the longest context that it was made for
   * @param adapterRank 0 unless the model is an adapter
   * @param baseFormat the format of the base that the adapter was trained on; null if not recorded
   */
  public record Model(
      int width, int positions, int adapterRank, @Nullable String baseFormat, long parameters) {}

  /**
   * The training data of a new run.
   *
   * @param examples whether it consists of chats or preferences
   * @param samples the number of those examples
   */
  public record Data(boolean examples, boolean preferences, int samples) {}

  /**
   * The machine that starts a run.
   *
   * @param workers how many suit it
   * @param reason for that number; empty if the machine has no say in it
   * @param layout where its workers run
   * @param sharing whether its only worker will share the model with others
   * @param onGpu whether its workers are likely to compute on a GPU
   */
  public record Machine(
      int workers, String reason, Layout layout, Sharing sharing, boolean onGpu) {}

  /** Where the workers of a machine run. */
  public enum Layout {
    THREADS,
    PROCESSES,
    OTHER_NODES
  }

  /** Whether a run may save the cost of exchanging a large model. */
  public enum Sharing {
    /** There may be several workers, or the exchange is not ours to choose. */
    SHARED,
    /** Far more workers than cores take turns on this machine, and no others are expected. */
    OVERSUBSCRIBED,
    ALONE_UNTIL_JOINED,
    ALONE
  }
}
