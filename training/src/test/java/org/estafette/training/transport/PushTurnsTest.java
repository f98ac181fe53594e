package org.estafette.training.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.estafette.channel.FrameHeader;
import org.estafette.memory.Float32Vector;
import org.junit.jupiter.api.Test;

class PushTurnsTest {
  private static final long TICK = TimeUnit.MILLISECONDS.toNanos(100);
  private static final int PATIENT_TICKS = (int) (PushTurns.PATIENCE / TICK);
  private static final int FAST = (int) (2 * PushTurns.SLOW_BYTES_PER_SECOND / 10);
  private static final int SLOW = FAST / 4;
  private static final FrameHeader A = new FrameHeader(1, 0, 1, 1, -1);
  private static final FrameHeader B = new FrameHeader(1, 1, 1, 1, -1);
  private static final FrameHeader C = new FrameHeader(1, 2, 1, 1, -1);

  private long now;
  private int held;
  private final PushTurns turns = new PushTurns(() -> now, () -> held);

  private boolean ask(FrameHeader push) {
    boolean admitted = turns.admit(push);
    held += admitted ? 1 : 0;
    return admitted;
  }

  private void applied(FrameHeader push) {
    turns.ended(push);
    held--;
  }

  /** Whether the push gets its turn within several times its patience. */
  private boolean keepsAsking(FrameHeader push, Runnable eachTick) {
    for (int i = 0; i < 3 * PATIENT_TICKS; i++) {
      if (ask(push)) {
        return true;
      }
      now += TICK;
      eachTick.run();
    }
    return false;
  }

  @Test
  void pushesShouldComeInOneAtATimeInTheOrderInWhichTheyAsked() {
    assertThat(ask(A)).isTrue();
    assertThat(ask(C)).isFalse();
    assertThat(ask(B)).isFalse();
    assertThat(turns.waits(B)).isTrue();
    applied(A);
    assertThat(ask(B)).isFalse();
    assertThat(ask(C)).isTrue();
    assertThat(turns.waits(C)).isFalse();
    assertThat(ask(B)).isFalse();
  }

  @Test
  void aPushShouldWaitForAFastTransferAndForTheServer() {
    ask(A);
    assertThat(keepsAsking(B, () -> turns.progressed(A, FAST))).isFalse();
    turns.ended(A);
    assertThat(keepsAsking(B, () -> {})).isFalse();
    turns.serverBusy(true);
    held--;
    assertThat(ask(B)).isFalse();
    turns.serverBusy(false);
    assertThat(ask(B)).isTrue();
  }

  @Test
  void aSlowTransferShouldBeWaitedForOnlyOnce() {
    ask(A);
    assertThat(keepsAsking(B, () -> turns.progressed(A, SLOW))).isTrue();
    assertThat(now).isLessThanOrEqualTo(PushTurns.PATIENCE + TICK);
    assertThat(ask(C)).as("behind the fast one").isFalse();
    applied(B);
    assertThat(ask(C)).isTrue();
  }

  @Test
  void theProgressOfSlowTransfersShouldNotHideAStalledOne() {
    ask(A);
    keepsAsking(B, () -> {});
    assertThat(keepsAsking(C, () -> turns.progressed(A, FAST))).isTrue();
  }

  @Test
  void aPushShouldWaitWhileAnswersHoldTwoVersions() {
    Float32Vector first = Float32Vector.allocate(1);
    PushTurns.Answer one = turns.sending(first);
    PushTurns.Answer same = turns.sending(first);
    assertThat(ask(A)).isTrue();
    applied(A);
    PushTurns.Answer next = turns.sending(Float32Vector.allocate(1));
    turns.sent(same);
    assertThat(keepsAsking(B, () -> turns.progressed(next, FAST))).isFalse();
    turns.sent(one);
    assertThat(ask(B)).isTrue();
  }

  @Test
  void aPushShouldNotWaitForStalledAnswers() {
    turns.sending(Float32Vector.allocate(1));
    turns.sending(Float32Vector.allocate(1));
    assertThat(keepsAsking(A, () -> {})).isTrue();
  }

  @Test
  void aPushWhoseStreamHasEndedShouldLoseItsPlace() {
    ask(A);
    ask(B);
    applied(A);
    assertThat(keepsAsking(C, () -> {})).isTrue();
    assertThat(turns.waits(B)).isFalse();
  }

  @Test
  void aStallOfThisProcessShouldNotMakeALinkSlow() {
    ask(A);
    ask(B);
    now += 5 * PushTurns.PATIENCE;
    assertThat(keepsAsking(B, () -> turns.progressed(A, FAST))).isFalse();
  }
}
