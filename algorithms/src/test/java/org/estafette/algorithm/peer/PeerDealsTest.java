package org.estafette.algorithm.peer;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.RoundReport;
import org.estafette.algorithm.coordinator.RunCoordinator;
import org.estafette.algorithm.ledger.Loop;
import org.estafette.algorithm.ledger.LoopLedger;
import org.estafette.algorithm.ledger.RecordedDeals;
import org.estafette.algorithm.ledger.SampleLedger;
import org.estafette.algorithm.pace.BatchSize;
import org.estafette.algorithm.pace.ShardChoice;
import org.estafette.algorithm.scheduler.Link;
import org.estafette.algorithm.scheduler.LinkTimes;
import org.estafette.history.Findings;
import org.estafette.history.PeerEvent;
import org.estafette.history.PeerHistoryChecker;
import org.junit.jupiter.api.Test;

/**
 * The rounds that peers are assigned while they report, die, change loops and restart; see {@link
 * RecordedDeals}.
 */
final class PeerDealsTest implements PeerLedger.Workers {
  private static final int WORKERS = 3;
  private static final int EVENTS = 150;
  private static final PeerPlan PLAN = PeerPlan.of(1, 2, 100);
  private static final PeerLedger.HandOver HAND_OVER = PeerLedger.HandOver.TO_NEIGHBOUR;

  private final SplittableRandom random = new SplittableRandom(1);
  private final List<String> lines = new ArrayList<>();
  private final Map<PeerId, List<AssignedRound>> hands = new HashMap<>();
  private final Map<PeerId, Long> reported = new HashMap<>();
  private final List<PeerEvent> history = new ArrayList<>();
  private RunCoordinator coordinator;
  private PeerLedger ledger;
  private Loop loop = new Loop(0, 20, 0);

  @Test
  void inOrder() throws IOException {
    run("peers-in-order", new ShardChoice.Shared(), 8, 70);
  }

  @Test
  void inStretches() throws IOException {
    run("peers-in-stretches", new ShardChoice.InStretches(40, List.of(), List.of()), 8, 70);
  }

  @Test
  void inLoops() throws IOException {
    run("peers-in-loops", LoopLedger.CHOICE, Loop.UNITS, 1000);
  }

  private void run(String name, ShardChoice choice, int batch, long budget) throws IOException {
    SampleLedger samples = new SampleLedger(choice, WORKERS, batch);
    coordinator = new RunCoordinator(new BatchSize(batch, 0), budget, samples);
    ledger = new PeerLedger(coordinator, PeerProgress.NONE, PLAN, HAND_OVER, this);
    coordinator.open(loop);
    ledger.joined(
        IntStream.range(0, WORKERS).mapToObj(s -> member(PeerId.worker(s), false)).toList(),
        _ -> true,
        0);
    for (int at = 1; at <= EVENTS; at++) {
      PeerId worker = PeerId.worker(random.nextInt(WORKERS));
      int event = random.nextInt(30);
      if (!ledger.has(worker)) {
        ledger.joined(List.of(member(worker, random.nextInt(3) > 0)), _ -> true, at);
      } else if (event < 3) {
        lines.add(worker + " is lost");
        ledger.left(worker, false, at);
      } else if (event < 6) {
        mean(worker, at, event == 3);
      } else if (event == 6 || coordinator.position() >= loop.end()) {
        loop = RecordedDeals.after(loop, random);
        if (choice.equals(LoopLedger.CHOICE)) {
          ledger.open(loop, at);
        } else {
          ledger.assignToIdle(at);
        }
      } else {
        report(worker, at);
      }
    }
    RecordedDeals.check(name, lines);
    Findings findings = new Findings();
    PeerHistoryChecker.check(
        List.of(new PeerHistoryChecker.Part(1, history, true, true)), findings);
    assertThat(findings.violations()).isEmpty();
  }

  private KnownPeer member(PeerId id, boolean divides) {
    coordinator.members().admit(id, false, divides);
    KnownPeer member = new KnownPeer(id, coordinator.members(), new Link(new LinkTimes()));
    member.pace = divides ? new RoundPace(3, 1, 1, random.nextInt(1, 9) / 8.0) : null;
    return member;
  }

  /** One round ends too late for the mean. If all are then lost, the run goes back to it. */
  private void mean(PeerId late, int at, boolean allLost) {
    Map<PeerId, Long> averaged = new HashMap<>(reported);
    averaged.putIfAbsent(late, 0L);
    ledger.beginMean();
    report(late, at);
    PeerProgress mean = ledger.endMean(averaged);
    lines.add("mean of " + mean.samples() + " without " + RecordedDeals.text(mean.open()));
    for (int slot = 0; allLost && slot < WORKERS; slot++) {
      ledger.left(PeerId.worker(slot), false, at);
    }
  }

  private void report(PeerId worker, int at) {
    if (hands.get(worker).isEmpty()) {
      ledger.tick(at);
      return;
    }
    AssignedRound dealt = hands.get(worker).getFirst();
    int steps = Math.max(1, dealt.steps() - random.nextInt(4) / 3);
    reported.put(worker, (long) at);
    ledger.finished(
        new Decision.Mixed(worker, new RoundReport(steps, 10, 1, 1, 0), at, 0, 0, 1, 0, 1),
        new RoundReceipt(dealt.number(), at, at, Map.of(), new byte[0], null, dealt.share(), false),
        at);
    lines.add(worker + " reports " + steps + ", done " + coordinator.samplesDone());
  }

  @Override
  public void assign(PeerId worker, List<AssignedRound> rounds, boolean reminder) {
    for (AssignedRound r : rounds) {
      if (!hands.getOrDefault(worker, List.of()).contains(r)) {
        lines.add(
            "%s gets %s: %s x %s from %s:%x at %s"
                .formatted(
                    worker, r.number(), r.steps(), r.share(), r.shard(), r.start(), r.position()));
      }
    }
    hands.put(worker, rounds);
  }

  @Override
  public void release(PeerId worker) {
    lines.add(worker + " may go");
  }

  @Override
  public void entered(LedgerEntry entry) {
    history.add(new PeerEvent.Entered(0, entry));
  }

  @Override
  public void decided(Decision decision) {}

  @Override
  public void goBack(PeerProgress to, List<PeerId> joining) {
    lines.add("back to " + to.samples());
  }
}
