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

  /** Its message with other parameters in place of its own, which are released. */
  GlobalModel with(Lease parameters) {
    model.discard();
    return new GlobalModel(
        model.header(), parameters, model.answers(), model.outcome(), model.assignment());
  }

  /** Its message with the names of sums in place of its parameters, which are released. */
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

  /** The same answer without its parameters, which the server would otherwise have to copy. */
  Answer waiting() {
    return new Answer(to, receiver, with(Update.NO_TENSOR));
  }

  /** Whether the next push must carry every parameter. */
  private boolean asksForWhole() {
    Assignment next = model.assignment();
    return next != null && next.format() != null && next.format().whole();
  }

  /** The same answer with another wish for the next push, which stays whole if it had to be. */
  Answer asking(PushFormat format) {
    Assignment next = model.assignment();
    return next == null
        ? this
        : new Answer(
            to,
            receiver,
            new GlobalModel(
                model.header(),
                model.parameters(),
                model.answers(),
                model.outcome(),
                new Assignment(
                    next.round(),
                    next.order(),
                    next.reason(),
                    next.overlapped(),
                    format.wholeIf(asksForWhole()))));
  }
}
