package org.estafette.algorithm.peer;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.RoundReport;
import org.estafette.algorithm.coordinator.RunCoordinator;
import org.estafette.algorithm.ledger.SampleLedger;
import org.estafette.algorithm.pace.BatchSize;
import org.estafette.algorithm.pace.ShardChoice;
import org.estafette.algorithm.scheduler.Link;
import org.estafette.algorithm.scheduler.LinkTimes;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Peers in a run by epochs, of which the second has data of its own. */
final class ExtraRoundsTest implements PeerLedger.Workers {
  private static final int STEPS = 60;
  private static final List<PeerId> PEERS = List.of(PeerId.worker(0), PeerId.worker(1));

  private final Map<PeerId, List<AssignedRound>> hands = new HashMap<>();

  @ParameterizedTest
  @ValueSource(doubles = {0.1, 0.5, 0.97})
  void bothKindsOfDataShouldBeTakenOnce(double ownTurns) {
    SampleLedger samples = new SampleLedger(new ShardChoice.Shared(), 2, 4);
    RunCoordinator coordinator = new RunCoordinator(new BatchSize(4, 0), STEPS, samples);
    PeerLedger ledger =
        new PeerLedger(
            coordinator,
            PeerProgress.NONE,
            PeerPlan.of(1, 2, 100),
            PeerLedger.HandOver.TO_NEIGHBOUR,
            this);
    coordinator.members().extraSteps(true);
    coordinator.members().admit(PEERS.get(1), true, false);
    ledger.joined(
        PEERS.stream()
            .map(id -> new KnownPeer(id, coordinator.members(), new Link(new LinkTimes())))
            .toList(),
        _ -> true,
        0);
    List<Long> ofRun = new ArrayList<>();
    List<Long> own = new ArrayList<>();
    SplittableRandom random = new SplittableRandom(1);

    for (int at = 1; at < 5000 && !coordinator.finished(); at++) {
      boolean isOwn = random.nextDouble() < ownTurns;
      PeerId worker = PEERS.get(isOwn ? 1 : 0);
      for (AssignedRound round : hands.get(worker).stream().limit(1).toList()) {
        LongStream.range(round.start(), round.start() + round.steps())
            .forEach(step -> (isOwn ? own : ofRun).add(isOwn ? step : 2 * step + round.shard()));
        RoundReport report = new RoundReport(round.steps(), 10 * round.steps(), 1, 1, 0);
        RoundReceipt receipt =
            new RoundReceipt(round.number(), at, at, Map.of(), new byte[0], null, 1, false);
        assertThat(
                ledger.finished(new Decision.Mixed(worker, report, at, 0, 0, 1, 0, 1), receipt, at))
            .isTrue();
      }
    }

    assertThat(ofRun.stream().sorted()).containsExactlyElementsOf(steps(STEPS));
    assertThat(own).hasSizeBetween(1, STEPS + 8).isEqualTo(steps(own.size()));
    ledger.beginMean();
    assertThat(ledger.endMean(Map.of(PEERS.getFirst(), 5000L)).tokens()).isEqualTo(10 * STEPS);
  }

  private static List<Long> steps(int count) {
    return LongStream.range(0, count).boxed().toList();
  }

  @Override
  public void assign(PeerId worker, List<AssignedRound> rounds, boolean reminder) {
    hands.put(worker, rounds);
  }

  @Override
  public void release(PeerId worker) {}

  @Override
  public void decided(Decision decision) {}

  @Override
  public void goBack(PeerProgress to, List<PeerId> joining) {}
}
