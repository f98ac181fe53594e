package org.estafette.algorithm.peer;

import java.util.List;
import java.util.Set;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.server.OpenSteps;
import org.estafette.algorithm.server.ServerState;
import org.jspecify.annotations.Nullable;

/**
 * The work that is in a mean of the workers' models.
 *
 * @param rounds of all workers together, which is the model's version
 * @param open by epochs, the steps that it lacks although it has later ones
 * @param lost workers whose last rounds are counted, but may be missing from it
 * @param irregularSteps by epochs, steps that were taken twice, or chosen by a worker itself
 */
public record PeerProgress(
    long rounds,
    long steps,
    long tokens,
    List<OpenSteps> open,
    Set<PeerId> lost,
    long irregularSteps) {

  /** That of a checkpoint, or of a new run if it is null. */
  public static PeerProgress of(@Nullable ServerState saved) {
    return saved == null
        ? new PeerProgress(0, 0, 0, List.of(), Set.of(), 0)
        : new PeerProgress(
            saved.version(), saved.localSteps(), saved.tokens(), saved.open(), Set.of(), 0);
  }
}
