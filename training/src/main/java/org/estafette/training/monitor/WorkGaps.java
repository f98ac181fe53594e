package org.estafette.training.monitor;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.RoundReport;
import org.estafette.algorithm.peer.PeerProgress;

/** Collects what a run's model lacks of the work that was counted or expected. Thread-safe. */
public final class WorkGaps {
  /**
   * What a checkpoint keeps, since a resume does not make up for it.
   *
   * @param lostWorkers workers without a server that went without handing in their model
   * @param divergedSteps counted steps whose result such workers have discarded, in a run of 0.8.0
   *     or earlier
   * @param irregularSteps see {@link PeerProgress}
   */
  public record Lasting(int lostWorkers, long divergedSteps, long irregularSteps) {
    /** That of a run without gaps. */
    public static final Lasting NONE = new Lasting(0, 0, 0);
  }

  private final Set<PeerId> contributors = new HashSet<>();
  private final Set<Integer> shards = new HashSet<>();
  private final List<List<PeerId>> awaited = new ArrayList<>();
  private Lasting before = Lasting.NONE;
  private PeerProgress mean = PeerProgress.NONE;
  private int absentNodes;
  private OptionalLong savedSteps = OptionalLong.empty();

  WorkGaps() {}

  synchronized void restore(Lasting saved) {
    before = saved;
  }

  synchronized void decided(Decision decision) {
    switch (decision) {
      case Decision.Applied a -> contributed(a.header().sender(), a.report());
      case Decision.Mixed m -> contributed(m.worker(), m.report());
      default -> {}
    }
  }

  private void contributed(PeerId worker, RoundReport report) {
    contributors.add(worker);
    shards.add(report.shard());
  }

  /** A run without a server has a new mean. */
  public synchronized void inMean(PeerProgress progress) {
    mean = progress;
  }

  /**
   * The run has begun after a wait for machines.
   *
   * @param machines the workers of each that has come
   * @param absent the number of those that have not
   */
  public synchronized void awaited(Collection<List<PeerId>> machines, int absent) {
    awaited.addAll(machines);
    absentNodes += absent;
  }

  /** The final model holds that many steps. */
  public synchronized void saved(long steps) {
    savedSteps = OptionalLong.of(steps);
  }

  public synchronized OptionalLong savedSteps() {
    return savedSteps;
  }

  /** Of the whole run. */
  public synchronized Lasting lasting() {
    return new Lasting(
        before.lostWorkers() + mean.lost().size(),
        before.divergedSteps(),
        before.irregularSteps() + mean.irregularSteps());
  }

  /** The lost workers since the start or the last resume, as with all that follows. */
  public synchronized Set<PeerId> lost() {
    return mean.lost();
  }

  /** The workers of awaited machines that have added nothing. */
  public synchronized List<PeerId> idle() {
    return awaited.stream()
        .filter(own -> Collections.disjoint(own, contributors))
        .flatMap(List::stream)
        .distinct()
        .toList();
  }

  /** The awaited nodes without which the run has begun. */
  public synchronized int absentNodes() {
    return absentNodes;
  }

  /** The number of workers that have added something. */
  public synchronized int contributors() {
    return contributors.size();
  }

  /** How many of that many shards nobody has trained on. Workers beyond them share one. */
  public synchronized long unusedShards(int all) {
    return all - shards.stream().map(shard -> Math.floorMod(shard, all)).distinct().count();
  }
}
