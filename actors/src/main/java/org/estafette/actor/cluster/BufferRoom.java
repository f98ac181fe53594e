package org.estafette.actor.cluster;

import akka.actor.typed.ActorSystem;
import java.io.File;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.estafette.channel.ChannelConfig;
import org.estafette.channel.Endpoint;
import org.estafette.notice.Texts;
import org.estafette.training.config.ChannelTerm;
import org.estafette.training.config.RunConfig;

/**
 * Shares out the coordinator's shared memory among the members' streams. Room is promised before a
 * member loads its model, because a hundred may ask before the first has opened a stream.
 * Thread-safe.
 */
final class BufferRoom {
  /** What members with long terms may take. A hundred members then fit into 1 GiB. */
  private static final long FOR_LONG_TERMS = 288L << 20;

  /** For the coordinator's own workers. */
  private static final long OWN_BYTES = 8L << 20;

  /** The free bytes of the shared memory, and those that the media driver's streams hold. */
  record Space(long free, long inStreams) {}

  private final int longest;
  private final int shortest;
  private final Supplier<Space> space;
  private final Supplier<Set<String>> members;
  private final Map<String, Long> promised = new HashMap<>();

  BufferRoom(int longest, int shortest, Supplier<Space> space, Supplier<Set<String>> members) {
    this.longest = longest;
    this.shortest = shortest;
    this.space = space;
    this.members = members;
  }

  static BufferRoom of(RunConfig config, Endpoint own, ActorSystem<?> system) {
    File driver = new File(own.directory());
    return new BufferRoom(
        own.term(),
        ChannelTerm.hasFixedTerm(config) ? own.term() : ChannelTerm.SHORT_TERM,
        () ->
            new Space(
                driver.getUsableSpace(),
                bytesIn(new File(driver, "publications")) + bytesIn(new File(driver, "images"))),
        () ->
            NodeActorSystem.members(system)
                .map(m -> m.address().toString())
                .collect(Collectors.toSet()));
  }

  private static long bytesIn(File folder) {
    return Stream.ofNullable(folder.listFiles()).flatMap(Stream::of).mapToLong(File::length).sum();
  }

  /**
   * Promises a member a stream in each direction.
   *
   * @param local whether it shares the media driver
   */
  synchronized RouteService.Reserved reserve(String member, boolean local) {
    promised.keySet().retainAll(members.get());
    promised.remove(member);
    long taken = promised.values().stream().mapToLong(Long::longValue).sum();
    Space now = space.get();
    long free = now.free() - Math.max(0, OWN_BYTES + taken - now.inStreams());
    boolean generous = bytes(longest, local) <= Math.min(FOR_LONG_TERMS - taken, free / 4);
    int term = generous ? longest : shortest;
    long bytes = bytes(term, local);
    if (bytes > free) {
      return new RouteService.Reserved(
          0,
          Texts.format(
              "the coordinator has %s MiB of shared memory left (expected %s MiB for this node)",
              Math.max(0, free) >> 20, Math.ceilDiv(bytes, 1 << 20)));
    }
    promised.put(member, bytes);
    return new RouteService.Reserved(term, null);
  }

  private static long bytes(int term, boolean local) {
    return 2 * (local ? ChannelConfig.localStreamBytes(term) : ChannelConfig.streamBytes(term));
  }
}
