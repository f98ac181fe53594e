package org.estafette.algorithm.peer;

import org.estafette.memory.FlatVector;
import org.estafette.memory.Layout;
import org.estafette.memory.Precision;

/** Creates the mailbox or the method of a {@link PeerWorker}. */
public interface PeerAlgorithmProvider extends PeerProvider {
  /**
   * One worker's side of the method.
   *
   * @param layout of the tensors; methods that work on the whole vector need only its length
   * @throws IllegalArgumentException if the options do not fit the pace; the message is shown to
   *     the user
   */
  PeerAlgorithm method(Request request, Layout layout, Precision precision);

  @Override
  default int vectors(Request request, int neighbours) {
    try (PeerAlgorithm method = method(request, Layout.of("x", 1), Precision.FLOAT32)) {
      // Moments are copied on their way to the trainer.
      return method.vectors(neighbours) + method.moments().size();
    }
  }

  @Override
  default Peer create(
      Request request, GraphView graphView, Layout layout, FlatVector first, boolean joins) {
    PeerAlgorithm method = method(request, layout, first.precision());
    return joins
        ? PeerWorker.joining(request.plan(), graphView, method, first)
        : PeerWorker.starting(request.plan(), graphView, method, first);
  }
}
