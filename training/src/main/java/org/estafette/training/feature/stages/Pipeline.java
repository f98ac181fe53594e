package org.estafette.training.feature.stages;

import java.util.Optional;
import org.estafette.memory.StoredWeights;
import org.estafette.notice.Notice;
import org.estafette.training.memory.LocalStages;
import org.estafette.training.memory.MemoryEstimate;
import org.estafette.training.memory.MemoryPlan;
import org.estafette.training.memory.Placement;

/** What the core asks about dividing the model of a run into stages. */
public interface Pipeline {
  /** How the server and this machine's stages fit into its memory. */
  interface Fit {
    boolean fits();

    /** Whether all stages are here, and none is so short of memory that it recomputes. */
    boolean fitsWithoutSavings();

    LocalStages local();

    MemoryEstimate estimate();

    /** Why the run does not fit, and what to do. */
    String refusal();
  }

  /**
   * Adds up what the coordinator's machine holds, with the run's parts at the size that is tried.
   */
  Fit fit(MemoryPlan.Holders parts, Placement placement, MemoryPlan.Machine machine);

  /** The bytes that a stage with a single layer needs. */
  long smallest();

  /** Whether a machine on which the model does not fit may become a stage. */
  boolean automatic();

  /**
   * Whether a chain that is short of memory can cut a step into a micro-batch for each stage. It
   * then has no more of them in flight without a flush than with one.
   */
  boolean cutsStepsForAllStages();

  /** What the hosts on other machines are told. */
  StageFacts facts();

  /**
   * The frozen model in the run's format, to be served; empty without adapters.
   *
   * @throws java.io.UncheckedIOException if its files have changed since the run began
   */
  Optional<StoredWeights> base();

  /** A line for users if a step has too few micro-batches to keep the stages busy. */
  Optional<Notice> caution();
}
