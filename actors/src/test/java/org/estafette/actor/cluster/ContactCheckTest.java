package org.estafette.actor.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class ContactCheckTest implements ContactCheck.Senses {
  private boolean addressGone;
  private boolean route = true;
  private boolean silent;
  private boolean portOpen = true;
  private boolean answers = true;
  private long now;
  private final ContactCheck check = new ContactCheck(this, () -> now);

  @Override
  public boolean addressGone() {
    return addressGone;
  }

  @Override
  public boolean hasRoute() {
    return route;
  }

  @Override
  public boolean coordinatorSilent() {
    return silent;
  }

  @Override
  public boolean portOpen() {
    return portOpen;
  }

  @Override
  public boolean runAnswers() {
    return answers;
  }

  @Test
  void shouldRejoinAfterASleepAsSoonAsTheNetworkIsBack() throws Exception {
    now += 180_000;
    answers = false;
    portOpen = false;
    assertThat(check.check()).isEmpty();
    portOpen = true;
    silent = true;
    assertThat(check.check()).isEmpty();
    assertThat(check.check()).endsWith("this machine slept for 180 s");
  }

  @Test
  void aStalledMachineShouldAskAgainWhileHeartbeatsArrive() throws Exception {
    for (int stall = 0; stall < 3; stall++) {
      now += 6_000;
      answers = false;
      assertThat(check.check() + check.check() + check.check()).isEmpty();
      answers = true;
      assertThat(check.check()).isEmpty();
    }
  }

  @Test
  void heartbeatsAloneShouldNotKeepANodeForEver() throws Exception {
    now += 6_000;
    answers = false;
    assertThat(check.check() + check.check() + check.check() + check.check()).isEmpty();
    assertThat(check.check()).endsWith("this machine slept for 6 s");
  }

  @Test
  void shouldStayIfOnlyTheClockWasSet() throws Exception {
    now += 3_600_000;
    assertThat(check.check()).isEmpty();
    answers = false;
    assertThat(check.check()).as("the doubt is settled").isEmpty();
  }

  @Test
  void shouldWaitForACoordinatorThatIsOnlyBusy() throws Exception {
    silent = true;
    answers = false;
    assertThat(check.check()).isEmpty();
    assertThat(check.check()).isEmpty();
  }

  @Test
  void shouldRejoinWhenTheCoordinatorIsBackAndDoesNotKnowThisNode() throws Exception {
    silent = true;
    answers = false;
    portOpen = false;
    assertThat(check.check()).isEmpty();
    portOpen = true;
    assertThat(check.check()).as("one timeout").isEmpty();
    assertThat(check.check()).endsWith("the coordinator was out of reach");
  }

  @Test
  void shouldRejoinWithANewAddressButNotIfTheOldOneComesBack() throws Exception {
    addressGone = true;
    route = false;
    assertThat(check.check()).isEmpty();
    addressGone = false;
    route = true;
    assertThat(check.check()).isEmpty();
    addressGone = true;
    assertThat(check.check()).isEqualTo("this machine has a new address");
  }
}
