package org.estafette.training.fault;

import org.estafette.channel.FrameHeader;

/** Notified of the faults that affect frames, for the run's history. */
public interface FrameFaultListener {
  /** One copy of the frame will not arrive. */
  void lost(FrameHeader frame, String why);

  void duplicated(FrameHeader frame);
}
