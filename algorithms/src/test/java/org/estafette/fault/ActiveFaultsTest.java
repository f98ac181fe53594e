package org.estafette.fault;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.estafette.algorithm.PeerId;
import org.junit.jupiter.api.Test;

final class ActiveFaultsTest {
  private static final PeerId A = PeerId.worker(0);
  private static final PeerId B = PeerId.worker(1);
  private static final PeerId S = PeerId.SERVER;

  private final ActiveFaults activeFaults = new ActiveFaults(7);

  @Test
  void shouldAffectAShareOfTheMessagesAndCountThem() {
    activeFaults.begin(0, 1, new Fault.Lose(0.25, 10));
    long lost = 0;
    for (int i = 0; i < 4000; i++) {
      lost += activeFaults.impairment(1, A, S).arrives() ? 0 : 1;
    }
    assertThat(lost / 4000.0).isCloseTo(0.25, within(0.03));
    assertThat(activeFaults.takeExpired(9.9)).isEmpty();
    assertThat(activeFaults.takeExpired(10)).containsExactly(new ActiveFaults.Expired(1, 10, lost));
    assertThat(activeFaults.takeExpired(11)).as("reported once").isEmpty();
    assertThat(activeFaults.impairment(10, A, S).arrives()).isTrue();
  }

  @Test
  void shouldGiveTheSameOutcomesOnlyForTheSameSeed() {
    ActiveFaults same = new ActiveFaults(7);
    ActiveFaults other = new ActiveFaults(8);
    for (ActiveFaults w : List.of(activeFaults, same, other)) {
      w.begin(0, 1, new Fault.Lose(0.5, 10));
      w.begin(0, 1, new Fault.Delay(1, 10));
      w.begin(0, 1, new Fault.Duplicate(0.5, 10));
    }
    boolean differs = false;
    for (int i = 0; i < 100; i++) {
      ActiveFaults.Impairment impairment = activeFaults.impairment(1, A, S);
      assertThat(same.impairment(1, A, S)).isEqualTo(impairment);
      differs |= !other.impairment(1, A, S).equals(impairment);
    }
    assertThat(differs).isTrue();
  }

  @Test
  void shouldHoldSomeMessagesBackSoThatLaterOnesOvertakeThem() {
    activeFaults.begin(0, 1, new Fault.Reorder(0.5, 2, 10));
    int held = 0;
    for (int i = 0; i < 200; i++) {
      double later = activeFaults.impairment(1, A, S).delay();
      assertThat(later).isBetween(0.0, 2.0);
      held += later > 0 ? 1 : 0;
    }
    assertThat(held).isBetween(60, 140);
    assertThat(activeFaults.takeEffectCount(1)).isEqualTo(held);
    assertThat(activeFaults.takeEffectCount(1)).as("since it was asked last").isZero();
  }

  @Test
  void shouldBlockOnlyMessagesThatCrossAPartition() {
    activeFaults.begin(0, 1, new Fault.Partition(Set.of(A), 5));
    assertThat(activeFaults.impairment(1, A, S).lost()).isEqualTo("cut off");
    assertThat(activeFaults.impairment(1, S, A).arrives()).isFalse();
    assertThat(activeFaults.impairment(1, A, B).arrives()).isFalse();
    assertThat(activeFaults.impairment(1, B, S).arrives()).isTrue();
    assertThat(activeFaults.cut(1, S, A)).isTrue();
    assertThat(activeFaults.cut(1, S, B)).isFalse();
    assertThat(activeFaults.cut(6, S, A)).isFalse();
  }

  @Test
  void shouldCutOneDirectionOnly() {
    activeFaults.begin(0, 1, new Fault.Cut(A, S, 5));
    assertThat(activeFaults.impairment(1, A, S).arrives()).isFalse();
    assertThat(activeFaults.impairment(1, S, A).arrives()).isTrue();
  }

  @Test
  void shouldReportAFaultThatEndedBeforeTheNextOneBegan() {
    activeFaults.begin(0, 1, new Fault.Cut(A, S, 1));
    activeFaults.impairment(0.5, A, S);
    activeFaults.begin(2, 2, new Fault.FillDisk(3));
    assertThat(activeFaults.diskFull(3)).isTrue();
    assertThat(activeFaults.diskFull(6)).isFalse();
    assertThat(activeFaults.takeExpired(6))
        .containsExactly(new ActiveFaults.Expired(1, 1, 1), new ActiveFaults.Expired(2, 5, 1));
  }

  @Test
  void shouldReportStartEffectAndEndOfEachFaultAndTheDowntime() {
    List<String> reported = new ArrayList<>();
    FaultTracker book =
        new FaultTracker(
            (at, e) -> reported.add(at + " " + e.id() + " " + e.phase() + ": " + e.text()), 1);
    long lose = book.began(1, new Fault.Lose(0.5, 2));
    book.began(2, new Fault.Kill(A, 3));
    book.refused(2, new Fault.FillShm(1), "there is none");
    book.addEffects(lose, 4);
    book.ended(3, lose);
    book.ended(3, lose);
    book.late(4, lose, 2);
    book.joined(5.5, A, 2);
    book.joined(6, A, 3);
    assertThat(reported)
        .containsExactly(
            "1.0 1 BEGAN: 50 % of the messages lost for 2 s",
            "2.0 2 BEGAN: worker-0 is killed and replaced after 3 s",
            "2.0 3 NOT_CARRIED_OUT: fill-shm is not carried out here: there is none",
            "3.0 1 ENDED: over: 4 messages lost",
            "4.0 1 EFFECT: 2 messages lost, reported late",
            "5.5 2 ENDED: worker-0 is back after 3.5 s (incarnation 2)");
  }

  @Test
  void shouldFireAVersionTriggerOnceEvenAfterARollback() {
    Fault first = new Fault.Kill(A, 1);
    Fault second = new Fault.FillDisk(1);
    VersionTriggers triggers =
        new VersionTriggers(
            new FaultPlan(
                0,
                List.of(),
                List.of(new FaultPlan.AtVersion(9, second), new FaultPlan.AtVersion(3, first))));
    assertThat(triggers.next()).isEqualTo(3);
    assertThat(triggers.reached(2)).isEmpty();
    assertThat(triggers.reached(5)).containsExactly(first);
    assertThat(triggers.reached(3)).isEmpty();
    assertThat(triggers.reached(50)).containsExactly(second);
    assertThat(triggers.next()).isEqualTo(Long.MAX_VALUE);
  }

  @Test
  void shouldDrawAllChosenKindsReproducibly() {
    List<FaultKind> all = List.of(FaultKind.values());
    RandomFaultMix mix = new RandomFaultMix(5, 1000, 1, 1, 4, true, all);
    FaultPlan plan = mix.plan(11);
    assertThat(plan).isEqualTo(mix.plan(11)).isNotEqualTo(mix.plan(12));

    Set<FaultKind> seen = EnumSet.noneOf(FaultKind.class);
    plan.all().forEach(f -> seen.add(FaultKind.of(f)));
    assertThat(seen).containsExactlyInAnyOrderElementsOf(all);
    assertThat(plan.faults().size()).isBetween(900, 1100);
    assertThat(plan.faults()).allMatch(t -> t.at() >= 5 && t.at() < 1005);
    RandomFaultMix one = new RandomFaultMix(0, 100, 1, 1, 4, false, List.of(FaultKind.KILL));
    List<PeerId> live =
        List.of(PeerId.SERVER, PeerId.worker(1), PeerId.worker(5), PeerId.worker(63));
    Targets targets = new Targets(live, List.of(), Map.of("worker-5", Targets.ISOLATED));
    assertThat(one.plan(1).all().map(f -> one.draw(((Fault.Drawn) f).key(), targets).orElseThrow()))
        .allMatch(f -> f instanceof Fault.Kill k && k.downtime() >= 1)
        .flatMap(FaultKind::names)
        .containsOnly("worker-1", "worker-63");
  }
}
