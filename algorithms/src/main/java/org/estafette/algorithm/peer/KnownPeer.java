package org.estafette.algorithm.peer;

import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.coordinator.Members;
import org.estafette.algorithm.scheduler.Link;
import org.estafette.algorithm.scheduler.StepTimes;
import org.estafette.algorithm.scheduler.TimedWorker;
import org.estafette.algorithm.scheduler.Wait;
import org.jspecify.annotations.Nullable;

/** What the coordinator knows of one worker. It begins anew when the worker joins again. */
final class KnownPeer implements TimedWorker {
  enum Place {
    IN,
    SLOW,
    QUARANTINED,
    CALLED_BACK
  }

  final PeerId id;
  private final Members members;

  private final Link link;

  final StepTimes times = new StepTimes();
  Place place = Place.IN;

  /** Whether the run can do without it if it is too slow. */
  boolean mayWait;

  /** Why it is too slow; null unless that is its place. */
  @Nullable Wait wait;

  /** Bad rounds while it is in, and good trials while it is quarantined. */
  int inARow;

  /** The rounds that it has reported, and the time of the latest report. */
  long rounds;

  double reportedAt;

  /** The seconds that the latest round took beyond its steps. */
  double overhead;

  /** Null until it has been given one. */
  @Nullable RoundPace pace;

  KnownPeer(PeerId id, Members members, Link link) {
    this.link = link;
    this.id = id;
    this.members = members;
  }

  boolean hasOwnData() {
    return members.hasOwnData(id);
  }

  @Override
  public StepTimes steps() {
    return times;
  }

  @Override
  public Link link() {
    return link;
  }

  @Override
  public long rounds() {
    return rounds;
  }

  @Override
  public int parts() {
    return members.parts(id);
  }

  @Override
  public boolean mayWait() {
    return mayWait;
  }

  /** A fast worker whose updates are unusable must not displace the sound ones. */
  @Override
  public boolean usable() {
    return place == Place.IN ? inARow == 0 : place != Place.QUARANTINED;
  }

  @Override
  public @Nullable Wait setAside() {
    return wait;
  }
}
