package org.estafette.actor.region;

import java.util.List;
import org.estafette.actor.protocol.ControlMessage;
import org.estafette.actor.protocol.ServerMessage;
import org.estafette.algorithm.Refusal;
import org.estafette.training.record.Metric;
import org.estafette.training.record.PlainText;
import org.jspecify.annotations.Nullable;

/**
 * What a region's server has decided about its workers since its last report, for display only.
 *
 * @param open what the region has not pushed yet
 */
record RegionReport(
    int slot, int incarnation, List<Push> pushes, List<Note> notes, ServerMessage.OpenRound open)
    implements ServerMessage.OfExtension, ControlMessage {

  /**
   * A push of the worker in that slot to its region's server.
   *
   * @param refusal null if it was applied
   */
  record Push(
      int worker,
      long round,
      int steps,
      long tokens,
      double seconds,
      double meanLoss,
      long staleness,
      double weight,
      @Nullable Refusal refusal,
      String detail) {
    Push {
      detail = PlainText.line(detail, PlainText.REASON);
    }
  }

  /** A region's server has quarantined, released or marked the worker in that slot. */
  record Note(int worker, Metric.Kind kind, String text) {
    Note {
      text = PlainText.line(text, PlainText.REASON);
    }
  }
}
