package org.estafette.algorithm.peer;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.RoundReport;
import org.estafette.algorithm.server.OpenSteps;

/**
 * Deals each step of a run by epochs once to the workers without a server, a few rounds ahead, so
 * that they need not wait for the coordinator.
 *
 * <p>While the configured workers are all there and take the same rounds, each gets the shard with
 * its number, so the run does not depend on who reports first. Otherwise each gets the earliest
 * steps that are left.
 */
final class StepDealer {
  /** Longer than the round trip of a poor link. */
  private static final double SECONDS_AHEAD = 1;

  private static final int MOST_ROUNDS_AHEAD = 16;

  /** However slow the link, workers must merge a few times. */
  private static final int FEWEST_ROUNDS = 8;

  /** A worker is overdue after two timeouts and so many of the longest rounds. */
  private static final int OVERDUE_ROUNDS = 10;

  private static final class Hand {
    final List<DealtRound> rounds = new ArrayList<>();

    /** Rounds that others have got because it was overdue. */
    final List<DealtRound> overdue = new ArrayList<>();

    /** Steps per second; 0 before its first round. */
    double speed;

    double since;

    /** Of a round, once the worker has been given a pace. */
    int steps;
  }

  private final PeerPlan plan;
  private final ShardedSteps steps;
  private final PeerLedger.Workers workers;
  private final Map<PeerId, Hand> hands = new TreeMap<>();
  private boolean ownShards;
  private double speeds;
  private double longestRound;
  private long irregular;

  StepDealer(PeerPlan plan, ShardedSteps steps, PeerLedger.Workers workers) {
    this.plan = plan;
    this.steps = steps;
    this.workers = workers;
    this.ownShards = plan.pace() != PeerPlan.Pace.ASYNCHRONOUS;
  }

  /** These workers have joined together. */
  void joined(List<PeerId> joined, double at) {
    joined.forEach(worker -> hands.put(worker, new Hand()));
    ownShards &=
        hands.size() == steps.shards() && joined.stream().allMatch(w -> w.slot() < steps.shards());
    joined.forEach(worker -> deal(worker, at));
  }

  /** The worker takes no more steps, so others get its rounds. */
  void left(PeerId worker, double at) {
    Hand hand = hands.remove(worker);
    if (hand != null) {
      ownShards = false;
      speeds -= hand.speed;
      hand.rounds.forEach(round -> steps.giveBack(round, 0));
      dealToIdle(at);
    }
  }

  /** The steps that a report completes; none if it is a repetition, or comes too late. */
  List<DealtRound> finished(PeerId worker, long number, RoundReport report, double at) {
    Hand hand = hands.get(worker);
    if (hand == null) {
      return List.of();
    }
    DealtRound round =
        hand.rounds.stream().filter(r -> r.number() == number).findAny().orElse(null);
    if (round == null || report.steps() < 1 || report.steps() > round.steps()) {
      irregular += hand.overdue.removeIf(r -> r.number() == number) ? report.steps() : 0;
      return List.of();
    }
    hand.rounds.remove(round);
    hand.since = at;
    steps.giveBack(round, report.steps());
    if (report.seconds() > 0 && Double.isFinite(report.seconds())) {
      longestRound = Math.max(report.seconds(), longestRound);
      speeds -= hand.speed;
      hand.speed = 1 / report.secondsPerStep();
      speeds += hand.speed;
    }
    deal(worker, at);
    return List.of(
        new DealtRound(number, round.shard(), round.start(), report.steps(), round.position()));
  }

  /** The steps in whose place a worker of an earlier release has taken some of its own choice. */
  List<DealtRound> replaced(PeerId worker, int count) {
    ownShards = false;
    irregular += count;
    List<DealtRound> rounds = new ArrayList<>();
    for (int left = count; left > 0 && steps.left() > 0; left -= rounds.getLast().steps()) {
      DealtRound own = steps.take(worker.slot() % steps.shards(), left);
      rounds.add(own != null ? own : Objects.requireNonNull(steps.take(steps.earliest(), left)));
    }
    return rounds;
  }

  private void deal(PeerId worker, double at) {
    Hand hand = Objects.requireNonNull(hands.get(worker));
    hand.since = hand.rounds.isEmpty() ? at : hand.since;
    while (hand.rounds.isEmpty() || getsAnother(hand)) {
      long position = steps.taken();
      DealtRound round = steps.take(ownShards ? worker.slot() : steps.earliest(), stepsOf(hand));
      if (round == null) {
        break;
      }
      hand.rounds.add(ownShards ? round : round.at(position));
    }
    workers.deal(worker, List.copyOf(hand.rounds), false);
  }

  /** The worker's further rounds have so many steps. */
  void pace(PeerId worker, int count) {
    Hand hand = hands.get(worker);
    if (hand != null && plan.pace() != PeerPlan.Pace.ASYNCHRONOUS) {
      hand.steps = count;
      ownShards &= count == plan.steps();
    }
  }

  private int stepsOf(Hand hand) {
    double own = (steps.taken() + steps.left()) * hand.speed / speeds;
    return hand.steps == 0
        ? plan.steps()
        : Math.min(hand.steps, Math.max(plan.steps(), (int) (own / FEWEST_ROUNDS)));
  }

  /** Towards the end, a slow worker must not hold steps that the others would take sooner. */
  private boolean getsAnother(Hand hand) {
    int ahead = hand.rounds.size() - 1;
    return ahead < MOST_ROUNDS_AHEAD
        && (double) ahead * stepsOf(hand) < SECONDS_AHEAD * hand.speed
        && (ownShards || steps.left() * hand.speed >= (ahead + 2.0) * stepsOf(hand) * speeds);
  }

  /** Those that have been overdue come last, or two of them could pass a round back and forth. */
  private List<PeerId> idle() {
    return hands.entrySet().stream()
        .filter(e -> e.getValue().rounds.isEmpty())
        .sorted(Comparator.comparingInt(e -> e.getValue().overdue.size()))
        .map(Map.Entry::getKey)
        .toList();
  }

  private void dealToIdle(double at) {
    idle().forEach(worker -> deal(worker, at));
  }

  /** Repeats what may have been lost, and gives the rounds of a stuck worker to idle ones. */
  void tick(double at) {
    List<PeerId> idle = idle();
    double limit = 2 * plan.timeout() + OVERDUE_ROUNDS * longestRound;
    hands.forEach((worker, hand) -> {
      if (!idle.isEmpty()
          && longestRound > 0
          && !hand.rounds.isEmpty()
          && at - hand.since > limit) {
        ownShards = false;
        hand.rounds.forEach(round -> steps.giveBack(round, 0));
        hand.overdue.addAll(hand.rounds);
        hand.rounds.clear();
      }
      workers.deal(worker, List.copyOf(hand.rounds), true);
    });
    if (steps.left() > 0) {
      idle.forEach(worker -> deal(worker, at));
    }
  }

  void budget(long budget, double at) {
    steps.budget(budget);
    dealToIdle(at);
  }

  /** Steps that were taken twice, or chosen by a worker itself. */
  long irregular() {
    return irregular;
  }

  /** See {@link ShardedSteps#open}; the rounds that workers hold are not done either. */
  List<OpenSteps> open(List<DealtRound> undone) {
    List<DealtRound> all = new ArrayList<>(undone);
    hands.values().forEach(hand -> all.addAll(hand.rounds));
    return steps.open(all);
  }

  /** Begins anew, without workers. */
  void restore(PeerProgress progress) {
    hands.clear();
    speeds = 0;
    irregular = progress.irregularSteps();
    ownShards &= progress.open().isEmpty();
    steps.restore(progress.steps(), progress.open());
  }
}
