package org.estafette.training.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.PrimitiveIterator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class PeerPathTest {
  private final PeerPath path = new PeerPath(1472);
  private final List<String> sent = new ArrayList<>();

  private void send(String frame) {
    path.send(packets -> sent.add(frame + " " + packets));
  }

  /** One check, whose probes find these sizes. */
  private void check(int... sizes) {
    PrimitiveIterator.OfInt found = IntStream.of(sizes).iterator();
    path.check((size, _) -> Math.min(size, found.nextInt()));
    assertThat(found.hasNext()).as("a probe is left").isFalse();
  }

  @Test
  void theFirstFramesShouldWaitForThePacketSizeAndKeepTheirOrder() {
    send("a");
    send("b");
    assertThat(sent).isEmpty();
    check(1216, 1216);
    send("c");
    assertThat(sent).containsExactly("a 1216", "b 1216", "c 1216");
    assertThat(path.isBad()).isTrue();
  }

  @Test
  void oneProbeThatFailsShouldChangeNothing() {
    check(0, 1472);
    assertThat(path.isBad()).isFalse();
    check(512, 1472);
    assertThat(path.isBad()).isFalse();
  }

  @Test
  void aCutShouldLastOnlyUntilAPacketArrives() {
    check(1216, 0);
    check(0, 0);
    send("a");
    check(1472);
    send("b");
    assertThat(sent).containsExactly("a 0", "b 1216");
  }

  @Test
  void framesThatWaitForAPeerThatIsGoneShouldBeToldSo() {
    send("a");
    path.end();
    check(1472);
    send("b");
    assertThat(sent).containsExactly("a -1", "b -1");
  }
}
