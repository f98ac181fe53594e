package org.estafette.actor.https;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.estafette.actor.https.TestPort.bytes;

import akka.actor.ActorSystem;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class HttpsPortTest {
  private static final ActorSystem SYSTEM = TestPort.system();

  @AfterAll
  static void end() {
    SYSTEM.terminate();
  }

  @Test
  void anInvitedNodeShouldGetCallsFilesAndSockets() throws Exception {
    try (TestPort port = new TestPort(SYSTEM);
        Dialer dialer = port.dialer()) {
      assertThat(dialer.call("echo", bytes("hi"))).asString().isEqualTo("hi");
      assertThat(dialer.files().manifest()).asString().isEqualTo("{}");
      try (InputStream in = dialer.files().open(TestPort.FILE, 3)) {
        assertThat(in.readAllBytes()).hasSize(TestPort.LENGTH - 3);
      }
      assertThatThrownBy(() -> dialer.files().open("c".repeat(64), 0))
          .isInstanceOf(FileNotFoundException.class);
      MessageSocket a = dialer.connect();
      MessageSocket b = port.sockets.take();
      for (int n : new int[] {0, 5, 70000, MessageSocket.MAX_BYTES}) {
        a.send(ByteBuffer.allocate(n));
        assertThat(b.receive().remaining()).isEqualTo(n);
        b.send(ByteBuffer.allocate(n));
        assertThat(a.receive().remaining()).isEqualTo(n);
      }
      b.send(ByteBuffer.allocate(3));
      b.close();
      assertThat(a.receive().remaining()).isEqualTo(3);
      assertThatThrownBy(a::receive).isInstanceOf(IOException.class).hasMessage(Waits.CLOSED_THERE);
    }
  }
}
