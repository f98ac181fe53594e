package org.estafette.training.transport;

import java.nio.file.Path;
import org.estafette.channel.ChannelConfig;
import org.estafette.channel.FrameKey;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.section.ChannelSection;
import org.estafette.training.security.KeyFolder;
import org.estafette.training.wire.UpdateCodec;

/** Builds the settings of a node's tensor channel from the configuration. */
public final class ChannelSettings {
  private ChannelSettings() {}

  /** A channel that uses the media driver in {@code directory}. */
  public static ChannelConfig sharing(RunConfig config, long run, String name, Path directory) {
    return driver(config, run, name)
        .directory(directory)
        .driver(ChannelConfig.Driver.ELSEWHERE)
        .build();
  }

  /** The common settings, which suffice to run a media driver for other processes. */
  public static ChannelConfig.Builder driver(RunConfig config, long run, String name) {
    ChannelSection c = config.network().channel();
    return ChannelConfig.builder(name, run)
        .udp(c.host(), c.port())
        .key(
            KeyFolder.of(config.network().security())
                .map(keys -> FrameKey.of(keys.channelKey()))
                .orElse(null))
        .queueFrames(queueFrames(config))
        .udpMtu(c.mtu())
        .termLength(c.term())
        .maxMetaBytes(Math.max(UpdateCodec.MAX_BYTES, PacketFrames.MAX_META_BYTES));
  }

  /** All workers of a node may send to the same node at once, and be answered at once. */
  private static int queueFrames(RunConfig config) {
    long n = config.workers().count();
    return config.withoutServer()
        ? (int) Math.min(4096, 16 + 4 * n * n)
        : (int) Math.max(256, 4 * n);
  }
}
