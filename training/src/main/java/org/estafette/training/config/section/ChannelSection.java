package org.estafette.training.config.section;

import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.Range;
import org.estafette.algorithm.method.Scope;
import org.estafette.training.config.key.Keys;
import org.estafette.training.config.key.SectionReader;

/**
 * {@code estafette.channel}, with "auto" resolved.
 *
 * @param advertise the address to which others send tensors; empty if it is the one that is bound
 */
public record ChannelSection(int term, int mtu, String host, int port, String advertise, long shm) {
  // Aeron's largest message is an eighth of a term; its largest MTU is 65504 bytes.
  public static final Option<Integer> TERM =
      Option.bytes(
              "channel.term",
              "16MiB",
              "Aeron's term length. A stream takes three in shared memory; a local one at most"
                  + " 128KiB each, plus a 2MiB ring. Unless you set it, it is lower for small"
                  + " models and many nodes.")
          .where(
              "a power of two, 512KiB … 1GiB",
              term -> term >= 512 * 1024 && term <= 1 << 30 && Long.bitCount(term) == 1)
          .map(Long::intValue)
          .in(Scope.ADJUSTABLE);
  private static final Option<Integer> MTU =
      Option.integer(
              "channel.mtu",
              65504,
              Range.within(1024, 65504),
              "Largest packet for tensors. Unless you set it, each node finds the largest that its"
                  + " network carries in one piece.")
          .in(Scope.ADJUSTABLE);
  private static final Option<String> HOST =
      Option.text(
          "channel.host", "auto", "UDP address for tensors. \"auto\": that of control messages.");
  private static final Option<Integer> PORT =
      Option.integer("channel.port", 0, ClusterSection.PORTS, "0: a free one.");
  private static final Option<String> ADVERTISE =
      Option.text(
              "channel.advertise",
              "",
              "Address that others send tensors to, if different (NAT, containers).")
          .where(
              "HOST:PORT, or nothing",
              address -> address.matches("((\\[[0-9a-fA-F:]+]|[A-Za-z0-9._-]+):[0-9]{1,5})?"));
  private static final Option<Long> SHM =
      Option.bytes("channel.shm", "256MiB", "Free space in shared memory that `doctor` expects.");

  public static final Keys KEYS =
      new Keys()
          .section("channel", "Tensors between nodes.")
          .add(TERM, MTU, HOST, PORT, ADVERTISE, SHM)
          .scope("channel", Scope.MACHINE);

  public static ChannelSection read(SectionReader v, ClusterSection cluster) {
    String host = v.get(HOST);
    if (host.equals("auto")) {
      host = cluster.bindHost().isEmpty() ? cluster.host() : cluster.bindHost();
    }
    return new ChannelSection(
        v.get(TERM), v.get(MTU), host, v.get(PORT), v.get(ADVERTISE), v.get(SHM));
  }
}
