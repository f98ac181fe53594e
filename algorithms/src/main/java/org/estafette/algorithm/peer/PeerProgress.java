package org.estafette.algorithm.peer;

import java.util.List;
import java.util.Set;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.pace.BatchSize;
import org.estafette.algorithm.server.OpenSteps;
import org.estafette.algorithm.server.ServerState;
import org.jspecify.annotations.Nullable;

/**
 * The work that is in a mean of the workers' models.
 *
 * @param rounds of all workers together, which is the model's version
 * @param samples the samples in the mean
 * @param open the shared samples that the mean lacks although it has later ones
 * @param lost workers that have died while the method's messages held only a part of their work
 * @param irregularSteps shared steps that were taken twice
 */
public record PeerProgress(
    long rounds,
    long steps,
    long tokens,
    long samples,
    List<OpenSteps> open,
    Set<PeerId> lost,
    long irregularSteps) {

  public static final PeerProgress NONE = new PeerProgress(0, 0, 0, 0, List.of(), Set.of(), 0);

  /** The progress of a checkpoint, or of a new run if {@code saved} is null. */
  public static PeerProgress of(@Nullable ServerState saved, BatchSize batch) {
    if (saved == null) {
      return NONE;
    }
    long samples = batch.samplesIn(saved.localSteps(), saved.tokens(), saved.samples());
    return new PeerProgress(
        saved.version(), saved.localSteps(), saved.tokens(), samples, saved.open(), Set.of(), 0);
  }
}
