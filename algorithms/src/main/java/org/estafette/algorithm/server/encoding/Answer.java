package org.estafette.algorithm.server.encoding;

import org.estafette.algorithm.Assignment;
import org.estafette.algorithm.GlobalModel;
import org.estafette.algorithm.NamedSums;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.PushFormat;
import org.estafette.algorithm.Update;
import org.estafette.memory.Lease;

/** An answer that is yet to be encoded. */
record Answer(PeerId to, Receiver receiver, GlobalModel model) {

  /** This answer's message with other parameters. The former ones are released. */
  GlobalModel with(Lease parameters) {
    model.discard();
    return new GlobalModel(
        model.header(), parameters, model.answers(), model.outcome(), model.assignment());
  }

  /**
   * This answer's message with the names of sums in place of its parameters, which are released.
   */
  GlobalModel naming(NamedSums sums, long base) {
    model.discard();
    return new GlobalModel(
        model.header(),
        Update.NO_TENSOR,
        model.answers(),
        model.outcome(),
        model.assignment(),
        base,
        sums);
  }

  /**
   * Releases the parameters of an answer that has to wait, or the server would have to copy them.
   */
  Answer waiting() {
    return new Answer(to, receiver, with(Update.NO_TENSOR));
  }

  /** This answer with another format for the next push. A demand for a whole push is kept. */
  Answer asking(PushFormat format) {
    Assignment next = model.assignment();
    if (next == null) {
      return this;
    }
    PushFormat asked = format.wholeIf(next.format() != null && next.format().whole());
    Assignment round =
        new Assignment(next.round(), next.order(), next.reason(), next.overlapped(), asked);
    GlobalModel changed =
        new GlobalModel(
            model.header(), model.parameters(), model.answers(), model.outcome(), round);
    return new Answer(to, receiver, changed);
  }
}
