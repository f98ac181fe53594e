package org.estafette.algorithm.peer;

import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.coordinator.Members;
import org.estafette.algorithm.scheduler.Link;
import org.estafette.algorithm.scheduler.StepTimes;
import org.estafette.algorithm.scheduler.TimedWorker;
import org.estafette.algorithm.scheduler.Wait;
import org.jspecify.annotations.Nullable;

/** What the coordinator knows of one peer. The record is replaced when the worker joins again. */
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

  /** Why the worker is too slow; null unless it was left out for that. */
  @Nullable Wait wait;

  /** Consecutive bad rounds while the worker is in the graph, or good trials in quarantine. */
  int inARow;

  /** The rounds that it has reported, and the time of the latest report. */
  long rounds;

  double reportedAt;

  /** The seconds that the latest round took beyond its steps. */
  double overhead;

  /** Null until the worker has been given a pace. */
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
