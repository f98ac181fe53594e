package org.estafette.lab.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.estafette.algorithm.mailbox.UpdateQueue;
import org.estafette.algorithm.peer.Peer;
import org.estafette.algorithm.peer.PeerAlgorithm;
import org.estafette.algorithm.peer.PeerMethod;
import org.estafette.history.Violation.Guarantee;
import org.estafette.lab.chaos.PeerChaosRun.Mutation;
import org.junit.jupiter.api.Test;

/**
 * Tests the checker itself, on methods, mailboxes and workers with deliberate bugs. It must report
 * exactly the guarantee that each bug violates.
 */
class PeerCheckerMutationTest {
  private static final int RUNS = 3;

  private static final List<String> KINDS =
      PeerScenario.ALL.stream().map(PeerScenario::name).toList();

  private static Set<Guarantee> broken(String kind, Mutation mutation) {
    Set<Guarantee> all = EnumSet.noneOf(Guarantee.class);
    for (int i = 0; i < RUNS; i++) {
      long seed = KINDS.indexOf(kind) + (long) i * KINDS.size();
      PeerChaosRun.of(PeerChaosCase.of(seed), mutation)
          .violations()
          .forEach(v -> all.add(v.guarantee()));
    }
    return all;
  }

  @Test
  void contributionsThatAreSentBackShouldBeDetectedAsCountedTwice() {
    assertThat(broken("relay", inMethod(BuggyPeerMailbox::echoing)))
        .containsExactly(Guarantee.COUNTED_ONCE);
    assertThat(broken("relay-overlapped", inMethod(BuggyPeerMailbox::echoing)))
        .containsExactly(Guarantee.COUNTED_ONCE);
    assertThat(broken("gradients", inMethod(BuggyPeerMailbox::echoing)))
        .containsExactly(Guarantee.COUNTED_ONCE);
  }

  @Test
  void sumsThatAreNotThoseOfTheirContributionsShouldBeDetected() {
    for (String kind : new String[] {"relay", "relay-overlapped", "gradients"}) {
      assertThat(broken(kind, inMethod(m -> BuggyPeerMailbox.padding(m, 0))))
          .as("%s", kind)
          .containsExactly(Guarantee.SUMS_OF_CONTRIBUTIONS);
    }
    assertThat(broken("relay-half", inMethod(BuggyPeerMailbox::drifting)))
        .containsExactly(Guarantee.SUMS_OF_CONTRIBUTIONS);
  }

  @Test
  void massThatIsTakenTwiceOrLostShouldBeDetected() {
    for (String kind : new String[] {"push-sum-weighted", "push-sum"}) {
      assertThat(broken(kind, inMethod(m -> new BuggyMethod.Doubling((PeerMethod) m))))
          .as("%s", kind)
          .containsExactly(Guarantee.MASS_CONSERVED);
    }
    assertThat(broken("push-sum-weighted", inMethod(m -> new BuggyMethod.Leaking((PeerMethod) m))))
        .containsExactly(Guarantee.MASS_CONSERVED);
    assertThat(
            broken("push-sum-asynchronous", inMethod(m -> new BuggyMethod.Leaking((PeerMethod) m))))
        .containsExactly(Guarantee.MASS_CONSERVED);
    assertThat(broken("ad-psgd", inPeer(BuggyPeer.Drifting::new)))
        .containsExactly(Guarantee.MASS_CONSERVED);
  }

  @Test
  void meansThatMoveShouldBeDetected() {
    for (String kind : new String[] {"dp-sgd", "qg", "sgp"}) {
      assertThat(broken(kind, inMethod(BuggyPeerMailbox::drifting)))
          .as("%s", kind)
          .containsExactly(Guarantee.MEAN_CONSERVED);
    }
  }

  @Test
  void correctionsThatDoNotCancelShouldBeDetected() {
    assertThat(broken("gradient-tracking", inMethod(m -> BuggyPeerMailbox.padding(m, 1))))
        .containsExactly(Guarantee.CORRECTIONS_CANCEL);
    assertThat(broken("exact-diffusion", inMethod(m -> BuggyPeerMailbox.padding(m, 0))))
        .containsExactly(Guarantee.CORRECTIONS_CANCEL);
  }

  @Test
  void parametersThatAreNotTheReplayShouldBeDetected() {
    Mutation secretly = new Mutation(BuggyPeerMailbox::drifting, q -> q, p -> p, false);
    assertThat(broken("gossip-dp-sgd-asynchronous", secretly))
        .containsExactly(Guarantee.PARAMETERS_ARE_THE_REPLAY);
  }

  @Test
  void messagesThatVanishShouldBeDetected() {
    for (String kind : new String[] {"dp-sgd", "push-sum-weighted", "ad-psgd"}) {
      assertThat(broken(kind, inPeer(BuggyPeer.Silent::new)))
          .as("%s", kind)
          .containsExactly(Guarantee.ACCOUNTED_FOR);
    }
    assertThat(broken("dp-sgd", inMailbox(BuggyMailbox.Dropping::new)))
        .containsExactly(Guarantee.ACCOUNTED_FOR);
  }

  @Test
  void messagesThatAreHandedOutOrAveragedTwiceShouldBeDetected() {
    assertThat(broken("dp-sgd", inMailbox(BuggyMailbox.Repeating::new)))
        .containsExactly(Guarantee.APPLIED_ONLY_WHAT_CAME);
    assertThat(broken("push-sum-weighted", inPeer(BuggyPeer.Repeating::new)))
        .contains(Guarantee.APPLIED_AT_MOST_ONCE)
        .doesNotContain(Guarantee.MASS_CONSERVED, Guarantee.ACCOUNTED_FOR);
  }

  @Test
  void messagesThatAreAlteredShouldBeDetected() {
    assertThat(broken("gossip-dp-sgd-asynchronous", inMailbox(BuggyMailbox.Altering::new)))
        .containsExactly(Guarantee.UNALTERED);
  }

  @Test
  void supersededSharesShouldBeDetected() {
    assertThat(broken("push-sum-weighted", inMailbox(BuggyMailbox.Superseding::new)))
        .containsExactly(Guarantee.SUPERSEDED_BY_NEWER);
  }

  @Test
  void anOldEpochThatComesBackShouldBeDetected() {
    assertThat(broken("dp-sgd", inPeer(BuggyPeer.IgnoringGenerations::new)))
        .containsExactly(Guarantee.EPOCHS_FENCE);
  }

  @Test
  void roundsThatGoBackShouldBeDetected() {
    assertThat(broken("gossip-dp-sgd-asynchronous", inPeer(BuggyPeer.Misnumbering::new)))
        .containsExactly(Guarantee.VERSIONS_INCREASE);
  }

  @Test
  void correctMethodsShouldViolateNothing() {
    for (String kind : KINDS) {
      assertThat(broken(kind, Mutation.NOTHING)).as("%s", kind).isEmpty();
    }
  }

  private static Mutation inMethod(UnaryOperator<PeerAlgorithm> mutation) {
    return new Mutation(mutation, q -> q, p -> p, true);
  }

  private static Mutation inMailbox(UnaryOperator<UpdateQueue> mutation) {
    return new Mutation(m -> m, mutation, p -> p, true);
  }

  private static Mutation inPeer(UnaryOperator<Peer> mutation) {
    return new Mutation(m -> m, q -> q, mutation, true);
  }
}
