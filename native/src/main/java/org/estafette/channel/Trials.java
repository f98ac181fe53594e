package org.estafette.channel;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import org.estafette.memory.Lease;
import org.estafette.memory.Precision;
import org.estafette.memory.VectorPool;
import org.jspecify.annotations.Nullable;

/**
 * Sends a tensor to another channel and back, and returns those of others, one at a time. It stands
 * before the owner's listener, which sees nothing of this.
 */
final class Trials implements ChannelListener {
  // No participant has these destinations.
  private static final long OUT = Long.MAX_VALUE - 1;
  private static final long BACK = Long.MAX_VALUE - 2;

  private final ChannelListener owner;
  private final long run;
  private final VectorPool pool =
      VectorPool.bounded("trials", Precision.FLOAT32, TensorChannel.TRIAL_BYTES / Float.BYTES, 1);
  private volatile @Nullable TensorChannel channel;
  private volatile @Nullable CompletableFuture<Void> awaited;

  Trials(ChannelListener owner, long run) {
    this.owner = owner;
    this.run = run;
  }

  void opened(TensorChannel opened) {
    channel = opened;
  }

  CompletableFuture<Void> begin(TensorChannel from, Endpoint to, Endpoint self) {
    CompletableFuture<Void> back = new CompletableFuture<>();
    awaited = back;
    from.send(
        to,
        new FrameHeader(run, OUT, 1, 1, OUT),
        write(self),
        pool.lease(),
        (outcome, detail) -> {
          if (outcome != SendOutcome.SENT) {
            back.completeExceptionally(new ChannelException(outcome.sentence(), null));
          }
        });
    return back;
  }

  private static boolean isTrial(@Nullable FrameHeader header) {
    return header != null && (header.destination() == OUT || header.destination() == BACK);
  }

  @Override
  public @Nullable Lease lease(FrameHeader header, long payloadBytes) {
    return isTrial(header) ? pool.tryLease() : owner.lease(header, payloadBytes);
  }

  @Override
  public void received(
      FrameHeader header, ByteBuffer meta, @Nullable Lease payload, long payloadBytes) {
    if (!isTrial(header)) {
      owner.received(header, meta, payload, payloadBytes);
      return;
    }
    try (Lease tensor = payload) {
      TensorChannel own = channel;
      CompletableFuture<Void> back = awaited;
      if (header.destination() == OUT && own != null && tensor != null) {
        sendBack(own, read(meta), tensor.retain(), payloadBytes);
      } else if (header.destination() == BACK && back != null) {
        back.complete(null);
      }
    }
  }

  private void sendBack(TensorChannel own, Endpoint to, Lease tensor, long bytes) {
    try {
      own.send(
          to, new FrameHeader(run, BACK, 1, 1, BACK), new byte[0], tensor, bytes, (_, _) -> {});
    } catch (IllegalArgumentException e) {
      tensor.close();
      throw e;
    }
  }

  private static byte[] write(Endpoint self) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (DataOutputStream out = new DataOutputStream(bytes)) {
      out.writeUTF(self.host());
      out.writeUTF(self.directory());
      out.writeInt(self.stream());
      out.writeUTF(self.udp() == null ? "" : self.udp());
      out.writeInt(self.mtu());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return bytes.toByteArray();
  }

  private static Endpoint read(ByteBuffer meta) {
    byte[] bytes = new byte[meta.remaining()];
    meta.get(bytes);
    try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes))) {
      String host = in.readUTF();
      String directory = in.readUTF();
      int stream = in.readInt();
      String udp = in.readUTF();
      return new Endpoint(host, directory, stream, udp.isEmpty() ? null : udp, in.readInt(), 0, 0);
    } catch (IOException e) {
      throw new UncheckedIOException("a trial without its sender's address", e);
    }
  }

  @Override
  public boolean waitsForTurn(FrameHeader header) {
    return !isTrial(header) && owner.waitsForTurn(header);
  }

  @Override
  public void progressed(FrameHeader header, int bytes) {
    if (!isTrial(header)) {
      owner.progressed(header, bytes);
    }
  }

  @Override
  public void arriving(FrameHeader header) {
    if (!isTrial(header)) {
      owner.arriving(header);
    }
  }

  @Override
  public void measured(FrameHeader header, long bytes, long nanos) {
    if (!isTrial(header)) {
      owner.measured(header, bytes, nanos);
    }
  }

  @Override
  public void refused(@Nullable FrameHeader header, DropReason reason, String detail) {
    owner.refused(header, reason, detail);
  }

  @Override
  public void peerLost(Endpoint peer, String why) {
    owner.peerLost(peer, why);
  }

  @Override
  public void channelLost(String why, @Nullable Throwable cause) {
    owner.channelLost(why, cause);
  }
}
