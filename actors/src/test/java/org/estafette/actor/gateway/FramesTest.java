package org.estafette.actor.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.estafette.actor.https.MessageSocket;
import org.estafette.channel.ChannelListener;
import org.estafette.channel.DropReason;
import org.estafette.channel.FrameHeader;
import org.estafette.channel.SendCallback;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Lease;
import org.estafette.memory.Precision;
import org.estafette.memory.VectorPool;
import org.estafette.training.transport.Frame;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Frames arrive whole or not at all, and never keep a vector. */
@Timeout(60)
final class FramesTest implements ChannelListener {
  private static final FrameHeader HEADER = new FrameHeader(7, 3, 2, 11, -1);
  private static final byte[] META = {1, 2, 3};
  private static final int PIECE = FrameWriter.PIECE;

  private final VectorPool pool = VectorPool.unbounded("test", Precision.FLOAT32, PIECE);
  private final Pipe out = new Pipe();
  private final FrameReader reader =
      new FrameReader(out.otherEnd(), (header, bytes) -> header.run() == 7 ? this : null);
  private final List<byte[]> payloads = new ArrayList<>();
  private final List<DropReason> refusals = new ArrayList<>();
  private int busy;

  @AfterEach
  void noVectorShouldStayLeased() {
    assertThat(pool.outstanding()).isZero();
  }

  private byte[] write(MessageSocket to, FrameHeader header, int bytes, long flippedBit)
      throws IOException {
    byte[] content = new byte[bytes];
    new Random(bytes).nextBytes(content);
    try (Lease lease = pool.lease()) {
      ((Float32Vector) lease.vector()).segment().copyFrom(MemorySegment.ofArray(content));
      new FrameWriter(to)
          .write(new Frame(header, META, lease, bytes, flippedBit, SendCallback.IGNORE));
    }
    return content;
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, PIECE - 1, PIECE, PIECE + 1, 4 * PIECE})
  void aFrameShouldArriveAfterOneThatIsPassedOver(int bytes) throws Exception {
    write(out, new FrameHeader(8, 0, 0, 0, 0), bytes, -1);
    new FrameWriter(out).heartbeat();
    byte[] sent = write(out, HEADER, bytes, -1);
    busy = 3;
    for (int i = 0; i < 3; i++) {
      reader.read();
    }
    assertThat(payloads).containsExactly(sent);
  }

  @ParameterizedTest
  @ValueSource(longs = {0, 23, 24, 8L * (PIECE + 3), 8L * (2 * PIECE + 3) - 1})
  void aFlippedBitShouldCostOnlyItsFrame(long bit) throws Exception {
    write(out, HEADER, 2 * PIECE, bit);
    byte[] next = write(out, HEADER, 5, -1);
    reader.read();
    reader.read();
    assertThat(refusals).containsExactly(DropReason.WRONG_CHECKSUM);
    assertThat(payloads).containsExactly(next);
  }

  @Test
  void aShortPieceShouldEndTheSocket() throws Exception {
    Pipe whole = new Pipe();
    write(whole, HEADER, 2 * PIECE, -1);
    out.send(whole.otherEnd().receive());
    out.send(ByteBuffer.allocate(1));
    assertThatThrownBy(reader::read)
        .isInstanceOf(ProtocolException.class)
        .hasMessageContaining("has 1 bytes");
    assertThat(refusals).containsExactly(DropReason.ABANDONED);
  }

  @Override
  public Lease lease(FrameHeader header, long payloadBytes) {
    return busy-- > 0 ? null : pool.lease();
  }

  @Override
  public void received(FrameHeader header, ByteBuffer meta, Lease payload, long bytes) {
    try (payload) {
      assertThat(header).isEqualTo(HEADER);
      assertThat(meta).isEqualTo(ByteBuffer.wrap(META));
      payloads.add(
          ((Float32Vector) payload.vector())
              .segment()
              .asSlice(0, bytes)
              .toArray(ValueLayout.JAVA_BYTE));
    }
  }

  @Override
  public void refused(FrameHeader header, DropReason reason, String detail) {
    refusals.add(reason);
  }

  @Override
  public void channelLost(String why, Throwable cause) {
    throw new AssertionError(why);
  }
}
