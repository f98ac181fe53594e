package org.estafette.simulation.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.estafette.history.Violation.Guarantee;
import org.estafette.simulation.chaos.PeerChaosRun.Mutation;
import org.junit.jupiter.api.Test;

/**
 * A checker that never complains is worth nothing: methods, mailboxes and workers without a server
 * are spoilt on purpose, and exactly the promise that they break must be told.
 */
class PeerCheckerNoticesTest {
  private static final int RUNS = 3;

  private static final List<String> KINDS =
      PeerScenario.ALL.stream().map(PeerScenario::name).toList();

  private static Set<Guarantee> broken(String kind, Mutation spoil) {
    Set<Guarantee> all = EnumSet.noneOf(Guarantee.class);
    for (int i = 0; i < RUNS; i++) {
      long seed = KINDS.indexOf(kind) + (long) i * KINDS.size();
      PeerChaosRun.of(PeerChaosCase.of(seed), spoil)
          .violations()
          .forEach(v -> all.add(v.promise()));
    }
    return all;
  }

  @Test
  void contributionsThatAreSentBackShouldBeNoticedAsCountedTwice() {
    assertThat(broken("relay", Mutation.method(SpoiltMethod.Echoing::new)))
        .containsExactly(Guarantee.COUNTED_ONCE);
    assertThat(broken("relay-overlapped", Mutation.method(SpoiltMethod.Echoing::new)))
        .containsExactly(Guarantee.COUNTED_ONCE);
    assertThat(broken("gradients", Mutation.method(SpoiltMethod.Echoing::new)))
        .containsExactly(Guarantee.COUNTED_ONCE);
  }

  @Test
  void sumsThatAreNotThoseOfTheirContributionsShouldBeNoticed() {
    for (String kind : new String[] {"relay", "relay-overlapped", "gradients"}) {
      assertThat(broken(kind, Mutation.method(m -> new SpoiltMethod.Padding(m, 0))))
          .as("%s", kind)
          .containsExactly(Guarantee.SUMS_OF_CONTRIBUTIONS);
    }
    assertThat(broken("relay-half", Mutation.method(SpoiltMethod.Drifting::new)))
        .containsExactly(Guarantee.SUMS_OF_CONTRIBUTIONS);
  }

  @Test
  void massThatIsTakenTwiceOrLostShouldBeNoticed() {
    for (String kind : new String[] {"push-sum-weighted", "push-sum"}) {
      assertThat(broken(kind, Mutation.method(SpoiltMethod.Doubling::new)))
          .as("%s", kind)
          .containsExactly(Guarantee.MASS_CONSERVED);
    }
    assertThat(broken("push-sum-weighted", Mutation.method(SpoiltMethod.Leaking::new)))
        .containsExactly(Guarantee.MASS_CONSERVED);
    assertThat(broken("push-sum-asynchronous", Mutation.method(SpoiltMethod.Leaking::new)))
        .containsExactly(Guarantee.MASS_CONSERVED);
    assertThat(broken("ad-psgd", Mutation.peer(SpoiltPeer.Drifting::new)))
        .containsExactly(Guarantee.MASS_CONSERVED);
  }

  @Test
  void meansThatMoveShouldBeNoticed() {
    for (String kind : new String[] {"dp-sgd", "qg", "sgp"}) {
      assertThat(broken(kind, Mutation.method(SpoiltMethod.Drifting::new)))
          .as("%s", kind)
          .containsExactly(Guarantee.MEAN_CONSERVED);
    }
  }

  @Test
  void correctionsThatDoNotCancelShouldBeNoticed() {
    assertThat(broken("gradient-tracking", Mutation.method(m -> new SpoiltMethod.Padding(m, 1))))
        .containsExactly(Guarantee.CORRECTIONS_CANCEL);
    assertThat(broken("exact-diffusion", Mutation.method(m -> new SpoiltMethod.Padding(m, 0))))
        .containsExactly(Guarantee.CORRECTIONS_CANCEL);
  }

  @Test
  void parametersThatAreNotTheReplayShouldBeNoticed() {
    Mutation secretly = new Mutation(SpoiltMethod.Drifting::new, q -> q, p -> p, false);
    assertThat(broken("gossip-dp-sgd-asynchronous", secretly))
        .containsExactly(Guarantee.PARAMETERS_ARE_THE_REPLAY);
  }

  @Test
  void messagesThatVanishShouldBeNoticed() {
    for (String kind : new String[] {"dp-sgd", "push-sum-weighted", "ad-psgd"}) {
      assertThat(broken(kind, Mutation.peer(SpoiltPeer.Silent::new)))
          .as("%s", kind)
          .containsExactly(Guarantee.ACCOUNTED_FOR);
    }
    assertThat(broken("dp-sgd", Mutation.mailbox(SpoiltMailbox.Dropping::new)))
        .containsExactly(Guarantee.ACCOUNTED_FOR);
  }

  @Test
  void messagesThatAreHandedOutOrAveragedTwiceShouldBeNoticed() {
    assertThat(broken("dp-sgd", Mutation.mailbox(SpoiltMailbox.Repeating::new)))
        .containsExactly(Guarantee.APPLIED_ONLY_WHAT_CAME);
    assertThat(broken("push-sum-weighted", Mutation.peer(SpoiltPeer.Repeating::new)))
        .contains(Guarantee.APPLIED_AT_MOST_ONCE)
        .doesNotContain(Guarantee.MASS_CONSERVED, Guarantee.ACCOUNTED_FOR);
  }

  @Test
  void messagesThatAreAlteredShouldBeNoticed() {
    assertThat(broken("gossip-dp-sgd-asynchronous", Mutation.mailbox(SpoiltMailbox.Altering::new)))
        .containsExactly(Guarantee.UNALTERED);
  }

  @Test
  void sharesThatMakeWayShouldBeNoticed() {
    assertThat(broken("push-sum-weighted", Mutation.mailbox(SpoiltMailbox.Superseding::new)))
        .containsExactly(Guarantee.SUPERSEDED_BY_NEWER);
  }

  @Test
  void anOldEpochThatComesBackShouldBeNoticed() {
    assertThat(broken("dp-sgd", Mutation.peer(SpoiltPeer.Reviving::new)))
        .containsExactly(Guarantee.EPOCHS_FENCE);
  }

  @Test
  void roundsThatGoBackShouldBeNoticed() {
    assertThat(broken("gossip-dp-sgd-asynchronous", Mutation.peer(SpoiltPeer.Stumbling::new)))
        .containsExactly(Guarantee.VERSIONS_INCREASE);
  }

  @Test
  void whatWorksShouldBreakNothing() {
    for (String kind : KINDS) {
      assertThat(broken(kind, Mutation.NOTHING)).as("%s", kind).isEmpty();
    }
  }
}
