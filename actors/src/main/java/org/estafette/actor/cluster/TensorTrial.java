package org.estafette.actor.cluster;

import java.nio.ByteBuffer;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.estafette.actor.protocol.RunDescription;
import org.estafette.channel.ChannelConfig;
import org.estafette.channel.ChannelException;
import org.estafette.channel.ChannelListener;
import org.estafette.channel.FrameHeader;
import org.estafette.channel.TensorChannel;
import org.estafette.memory.Lease;
import org.estafette.notice.Texts;
import org.estafette.training.config.RunConfig;
import org.jspecify.annotations.Nullable;

/** Opens the channel that a member would open, and sends a tensor to the coordinator and back. */
final class TensorTrial {
  /** Enough for a link of 0.5 Mbit/s. */
  private static final int TIMEOUT_SECONDS = 45;

  private TensorTrial() {}

  /**
   * Blocks.
   *
   * @param own this node's local configuration
   * @return what has worked, for the user
   * @throws ChannelException if the channel cannot be opened, or the tensor does not come back
   */
  static String run(RunDescription run, ChannelConfig config, RunConfig own) {
    String tensor = "a tensor of " + (TensorChannel.TRIAL_BYTES >> 20) + " MiB";
    try (TensorChannel channel = TensorChannel.open(config, new NoParticipants())) {
      channel
          .trial(run.server(), channel.endpoint().advertised(own.network().channel().advertise()))
          .get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
      return tensor + " went to the coordinator and came back intact";
    } catch (ExecutionException e) {
      throw new ChannelException(tensor + " could not be sent: " + e.getMessage(), e);
    } catch (TimeoutException e) {
      throw new ChannelException(
          Texts.format(
              "%s did not come back within %s s, although single packets arrive; the coordinator's"
                  + " log may say why, and --route tls avoids UDP",
              tensor, TIMEOUT_SECONDS),
          e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ChannelException("interrupted", e);
    }
  }

  private static final class NoParticipants implements ChannelListener {
    @Override
    public @Nullable Lease lease(FrameHeader header, long payloadBytes) {
      return null;
    }

    @Override
    public void received(
        FrameHeader header, ByteBuffer meta, @Nullable Lease payload, long payloadBytes) {}

    @Override
    public void channelLost(String why, @Nullable Throwable cause) {}
  }
}
