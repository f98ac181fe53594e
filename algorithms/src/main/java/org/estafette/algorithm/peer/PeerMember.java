package org.estafette.algorithm.peer;

import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.scheduler.StepTimes;
import org.estafette.algorithm.scheduler.Transfer;
import org.jspecify.annotations.Nullable;

/** What the coordinator knows of one worker. A worker that joins anew is a new member. */
final class PeerMember {
  enum Place {
    IN,
    SLOW,
    QUARANTINED,
    CALLED_BACK
  }

  final PeerId id;
  final PeerRoster.Abilities abilities;

  /** Whether the others can take its samples. */
  final boolean mayWait;

  final StepTimes times = new StepTimes();
  Place place = Place.IN;

  /** The most parts into which it can divide a batch. A script tells that only after joining. */
  int parts;

  /** Bad rounds while it is in, and good trials while it is quarantined. */
  int inARow;

  /** The rounds that it has reported, and the time of the latest report. */
  long rounds;

  double reportedAt;

  /** The seconds that the latest round took beyond its steps. */
  double overhead;

  /** The exchange of that round; null if its method does not compress. */
  @Nullable Transfer transfer;

  /** Null until it has been given one. */
  @Nullable RoundPace pace;

  PeerMember(PeerId id, PeerRoster.Abilities abilities, boolean mayWait) {
    this.id = id;
    this.abilities = abilities;
    this.mayWait = mayWait;
    this.parts = abilities.divides() ? Integer.MAX_VALUE : 1;
  }

  boolean divides() {
    return parts > 1;
  }

  /** The whole batches that it trains in a second; NaN if that is unknown. */
  double speed() {
    return 1 / times.step();
  }
}
