package org.estafette.actor.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.estafette.actor.https.MessageSocket;
import org.estafette.channel.ChannelListener;
import org.estafette.channel.FrameHeader;
import org.estafette.channel.SendCallback;
import org.estafette.memory.Precision;
import org.estafette.memory.VectorPool;
import org.estafette.training.transport.Frame;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class SocketLinkTest {
  private static final Duration TICK = Duration.ofMillis(50);

  @Test
  void anEndedLinkShouldHoldNoVectorEvenIfItsThreadIsSlow() throws Exception {
    VectorPool pool = VectorPool.unbounded("test", Precision.FLOAT32, 16);
    SlowSocket bulk = new SlowSocket();
    SocketLink link = new SocketLink(new Guest(), new Pipe(), bulk, TICK);
    FrameHeader header = new FrameHeader(1, 0, 1, 1, -1);
    link.send(new Frame(header, new byte[0], pool.lease(), 64, -1, SendCallback.IGNORE));
    link.start("slow");
    bulk.sending.join();
    link.await(System.nanoTime());
    assertThat(pool.outstanding()).isZero();
  }

  /** Its sender notices the end only after many ticks, as on a busy machine. */
  private static final class SlowSocket implements MessageSocket {
    final CompletableFuture<Void> sending = new CompletableFuture<>();
    private final CompletableFuture<Void> closed = new CompletableFuture<>();

    @Override
    public void send(ByteBuffer message) throws IOException {
      sending.complete(null);
      var later = CompletableFuture.delayedExecutor(10 * TICK.toMillis(), TimeUnit.MILLISECONDS);
      closed.thenRunAsync(() -> {}, later).join();
      throw new IOException("closed");
    }

    @Override
    public ByteBuffer receive() throws IOException {
      closed.join();
      throw new IOException("closed");
    }

    @Override
    public void close() {
      closed.complete(null);
    }
  }

  private static final class Guest implements SocketLink.Side {
    @Override
    public ControlCodec incoming() {
      return ControlCodec.FROM_GATEWAY;
    }

    @Override
    public ControlCodec outgoing() {
      return ControlCodec.FROM_GUEST;
    }

    @Override
    public void received(Envelope envelope) {}

    @Override
    public int maxFrames() {
      return 1;
    }

    @Override
    public @Nullable ChannelListener of(FrameHeader header, long bytes) {
      return null;
    }
  }
}
