package org.estafette.history;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.estafette.algorithm.Ending;
import org.estafette.algorithm.Refusal;
import org.estafette.algorithm.ledger.Range;
import org.estafette.algorithm.peer.LedgerEntry;
import org.estafette.algorithm.peer.LedgerEntry.Counted;
import org.estafette.algorithm.peer.LedgerEntry.Finished;
import org.estafette.algorithm.peer.LedgerEntry.Mean;
import org.estafette.algorithm.peer.LedgerEntry.Restored;
import org.estafette.algorithm.peer.LedgerEntry.Round;
import org.estafette.algorithm.peer.LedgerEntry.Withdrawn;
import org.estafette.history.PeerEvent.Content;
import org.estafette.history.PeerHistoryChecker.Part;
import org.estafette.history.Violation.Guarantee;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Histories written by hand, in which worker 1 sends to worker 0 in another process. */
final class PeerHistoryCheckerTest {
  private static final Restored NEW = new Restored(0, 0, List.of(), 4, 2);

  private final List<PeerEvent> sender = new ArrayList<>();
  private final List<PeerEvent> receiver = new ArrayList<>();

  @BeforeEach
  void begin() {
    graph(1, true, true);
  }

  private void graph(long generation, boolean edge, boolean inRounds) {
    for (int slot = 0; slot < 2; slot++) {
      List<Integer> other = List.of(edge ? 1 - slot : 2);
      (slot == 0 ? receiver : sender)
          .add(new PeerEvent.Wired(0, slot, 1, generation, other, other, List.of(), inRounds));
    }
  }

  private static PeerEvent.Sent message(long sequence, long generation, long round, boolean model) {
    return new PeerEvent.Sent(
        1,
        new MessageId(new PushId(1, 1, 1, sequence), 0),
        new Content(generation, round, round, 0, 0, 1, model, 7));
  }

  private PeerEvent.Sent sent(long sequence, long generation, long round, boolean model) {
    sender.add(message(sequence, generation, round, model));
    return message(sequence, generation, round, model);
  }

  private PeerEvent.Sent received(PeerEvent.Sent sent) {
    receiver.add(new PeerEvent.Received(0, sent.message(), 1, sent.content()));
    return sent;
  }

  private void ended(PeerEvent.Sent sent, Ending ending) {
    receiver.add(new PeerEvent.Ended(0, sent.message(), 1, ending));
  }

  private void averaged(PeerEvent.Sent sent) {
    ended(received(sent), Ending.AVERAGED);
  }

  private List<Part> parts(boolean senderClosed) {
    return List.of(new Part(1, receiver, true, false), new Part(1, sender, senderClosed, false));
  }

  private List<Guarantee> broken() {
    return broken(parts(true));
  }

  private static List<Guarantee> broken(List<Part> parts) {
    Findings findings = new Findings();
    PeerHistoryChecker.check(parts, findings);
    return findings.violations().stream().map(Violation::guarantee).toList();
  }

  private static List<Guarantee> broken(LedgerEntry... entries) {
    return broken(List.of(coordinator(entries)));
  }

  private static Part coordinator(LedgerEntry... entries) {
    return new Part(
        1,
        List.of(entries).stream().<PeerEvent>map(e -> new PeerEvent.Entered(0, e)).toList(),
        true,
        false);
  }

  @Test
  void eachCopyShouldBeCountedByItsOutcome() {
    PeerEvent.Sent older = received(sent(1, 1, 1, true));
    PeerEvent.Sent newer = received(sent(2, 1, 2, true));
    ended(older, Ending.SUPERSEDED);
    sender.add(new PeerEvent.Duplicated(1, newer.message()));
    averaged(newer);
    receiver.add(new PeerEvent.Refused(0, newer.message(), 1, Refusal.DUPLICATE));
    sender.add(new PeerEvent.Lost(1, sent(3, 1, 3, true).message(), "cut"));
    received(sent(4, 1, 4, true));
    sent(5, 1, 5, true);
    receiver.add(new PeerEvent.Gone(0, 0, 1, 1));
    assertThat(broken()).isEmpty();
    assertThat(PeerHistoryChecker.check(parts(true), new Findings()).messages())
        .isEqualTo(new PeerHistoryChecker.Messages(5, 1, 1, 0, 1, 2, 1, 0));
    sender.add(new PeerEvent.Wired(2, 1, 1, 2, List.of(), List.of(), List.of(), true));
    assertThat(PeerHistoryChecker.check(parts(true), new Findings()).messages().lost())
        .as("with the last one, whose receiver has died")
        .isEqualTo(3);
  }

  @Test
  void onlyAKilledOrUnknownSenderMayHaveSentWhatItHasNotRecorded() {
    sent(2, 1, 2, false);
    averaged(message(3, 1, 3, false));
    assertThat(broken()).containsExactly(Guarantee.APPLIED_ONLY_WHAT_CAME);
    assertThat(broken(parts(false))).isEmpty();
    assertThat(broken(parts(true).subList(0, 1))).isEmpty();
    averaged(message(1, 1, 1, false));
    assertThat(broken(parts(false))).containsExactly(Guarantee.APPLIED_ONLY_WHAT_CAME);
  }

  @Test
  void aMessageThatIsAveragedWithoutArrivingShouldBeDetected() {
    ended(sent(1, 1, 1, true), Ending.AVERAGED);
    assertThat(broken()).containsExactly(Guarantee.APPLIED_ONLY_WHAT_CAME);
  }

  @Test
  void anotherDigestShouldBeDetected() {
    averaged(
        new PeerEvent.Sent(
            1, sent(1, 1, 1, true).message(), new Content(1, 1, 1, 0, 0, 1, true, 8)));
    assertThat(broken()).containsExactly(Guarantee.UNALTERED);
  }

  @Test
  void aDuplicateThatIsAveragedTooShouldBeDetected() {
    PeerEvent.Sent share = sent(1, 1, 1, false);
    sender.add(new PeerEvent.Duplicated(1, share.message()));
    averaged(share);
    averaged(share);
    assertThat(broken()).containsExactly(Guarantee.APPLIED_AT_MOST_ONCE);
  }

  @Test
  void onlyANewerModelMaySupersedeAnother() {
    ended(received(sent(1, 1, 1, true)), Ending.SUPERSEDED);
    assertThat(broken()).containsExactly(Guarantee.SUPERSEDED_BY_NEWER);
  }

  private void supersededUnread(PeerEvent.Sent sent) {
    receiver.add(new PeerEvent.Received(0, sent.message(), 1, null));
    ended(sent, Ending.SUPERSEDED);
  }

  @Test
  void anUnreadModelShouldNotExcuseThoseAfterIt() {
    supersededUnread(sent(1, 1, 1, true));
    PeerEvent.Sent newest = received(sent(2, 1, 2, true));
    assertThat(broken()).isEmpty();
    ended(newest, Ending.SUPERSEDED);
    assertThat(broken()).containsExactly(Guarantee.SUPERSEDED_BY_NEWER);
  }

  @Test
  void anUnreadModelMayBeSupersededOnlyByWhatMayHaveBeenSent() {
    PeerEvent.Sent first = sent(1, 1, 1, true);
    supersededUnread(first);
    assertThat(broken()).containsExactly(Guarantee.SUPERSEDED_BY_NEWER);
    assertThat(broken(parts(false))).as("from a killed sender").isEmpty();
    sender.add(new PeerEvent.Duplicated(1, first.message()));
    assertThat(broken()).as("by its own copy").isEmpty();
    sender.removeLast();
    sent(2, 1, 2, true);
    assertThat(broken()).as("by one that is still in the queue").isEmpty();
  }

  @Test
  void aModelThatArrivesAfterANewerOneWasAveragedMustNotBeAveraged() {
    PeerEvent.Sent older = sent(1, 1, 1, true);
    averaged(sent(2, 1, 2, true));
    averaged(older);
    assertThat(broken()).containsExactly(Guarantee.VERSIONS_INCREASE);
  }

  @Test
  void onlyPairsMayAverageAMessageOfAnOldGeneration() {
    PeerEvent.Sent old = sent(1, 1, 1, false);
    graph(2, false, false);
    averaged(old);
    assertThat(broken()).isEmpty();
    graph(3, true, true);
    averaged(sent(2, 2, 1, false));
    assertThat(broken()).containsExactly(Guarantee.EPOCHS_FENCE);
  }

  @Test
  void aMessageOfNoNeighbourShouldBeDetected() {
    graph(2, false, true);
    averaged(sent(1, 2, 1, true));
    assertThat(broken()).containsExactly(Guarantee.EPOCHS_FENCE);
  }

  @Test
  void aMessageThatVanishesInAWorkerShouldBeDetected() {
    received(sent(1, 1, 1, true));
    receiver.add(new PeerEvent.Gone(0, 0, 1, 0));
    assertThat(broken()).containsExactly(Guarantee.ACCOUNTED_FOR);
  }

  private static Round round(int shard, long first, long samples) {
    return new Round(shard, first + 1, shard, first, samples);
  }

  @Test
  void aSampleMayCountAgainOnlyAfterItWasWithdrawn() {
    Round first = round(1, 0, 8);
    Counted again = new Counted(round(1, 7, 1));
    assertThat(broken(NEW, new Counted(first), new Counted(round(0, 0, 8)))).isEmpty();
    assertThat(broken(NEW, new Counted(first), again)).containsExactly(Guarantee.EACH_STEP_ONCE);
    assertThat(broken(NEW, new Counted(first), new Withdrawn(first), again)).isEmpty();
    assertThat(broken(NEW, new Withdrawn(first))).containsExactly(Guarantee.EACH_STEP_ONCE);
    assertThat(broken(NEW, again, new LedgerEntry.Repeated(1, 1), new Counted(first))).isEmpty();
  }

  @Test
  void aFinishedRunShouldLackNoSample() {
    Counted one = new Counted(round(0, 0, 4));
    Round other = round(1, 0, 4);
    Finished end = new Finished(8, true);
    assertThat(broken(NEW, one, new Counted(other), end, new Mean(2, List.of()))).isEmpty();
    assertThat(broken(NEW, one, new Counted(other), end, new Mean(1, List.of(other))))
        .containsExactly(Guarantee.NO_SAMPLE_MISSING);
    Counted later = new Counted(round(1, 4, 4));
    assertThat(broken(NEW, one, later, end)).containsExactly(Guarantee.NO_SAMPLE_MISSING);
    assertThat(broken(NEW, one, later, new Finished(8, false))).isEmpty();
    assertThat(broken(NEW, new LedgerEntry.Skipped(4), new Counted(other), end)).isEmpty();
  }

  @Test
  void aRunShouldGoOnWithJustTheSamplesOfItsMean() {
    Round lacked = round(0, 0, 4);
    Counted first = new Counted(lacked);
    Counted second = new Counted(round(1, 0, 4));
    Mean mean = new Mean(1, List.of(lacked));
    Restored right = new Restored(1, 4, List.of(new Range(0, 4)), 4, 2);
    Restored wrong = new Restored(1, 4, List.of(), 4, 2);
    assertThat(broken(NEW, first, second, mean, right, first)).isEmpty();
    assertThat(broken(NEW, first, second, mean, right, second))
        .containsExactly(Guarantee.EACH_STEP_ONCE);
    assertThat(broken(NEW, first, second, mean, wrong))
        .containsExactly(Guarantee.MEAN_HAS_ITS_SAMPLES);
    Part before = coordinator(NEW, first, second, mean);
    assertThat(broken(List.of(coordinator(right, first), before))).isEmpty();
    assertThat(broken(List.of(coordinator(wrong), before)))
        .containsExactly(Guarantee.MEAN_HAS_ITS_SAMPLES);
  }
}
