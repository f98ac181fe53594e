package org.estafette.algorithm.ledger;

import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.pace.ShardChoice;

/** The ledger of the steps that users' scripts share, with a server or without. */
public interface LoopLedger {
  /**
   * The shard choice of such a run. Each worker keeps its shard as well, for a script that draws
   * its own batches.
   */
  ShardChoice CHOICE = (slot, sizes, _, _) -> slot % sizes.length;

  /** Assigns the steps of that loop from now on, and skips what earlier loops have left. */
  void open(Loop loop);

  /** Says into how many parts a worker can divide a batch; 1 if it takes only whole ones. */
  void parts(PeerId worker, int parts);

  /** The steps that are in the model or were skipped, with parts of batches as fractions. */
  double done();

  /** How many steps the workers in that slot have taken so far, as far as that is known. */
  long stepsOf(PeerId worker);
}
