package org.estafette.actor.protocol;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.module.ModuleDescriptor;
import java.nio.charset.StandardCharsets;

/**
 * Decides which releases can be in one cluster. Each release supports a range of versions of the
 * control protocol; two releases are compatible if their ranges overlap, and then use the newest
 * common version. For tensors there is only one version.
 *
 * <p>Increase {@code newest} with each message that an older release would need to handle, and
 * {@code oldest} with the first release that requires such a message. A new field needs no new
 * version: unknown fields are ignored, and missing ones are null or 0.
 *
 * <p>Nodes of releases that lack a feature still take part. Without validation on a node they only
 * train, without cores they train the full model, and without {@code schedule.scaling} their steps
 * count for less. Without {@code model.base} they train on the weights as stored. Without the short
 * messages of {@code powergossip} and {@code lessbit} they get whole vectors. Without pairing they
 * follow no new address, and keep their memory between runs.
 *
 * <p>Under a coordinator that serves no files, nodes read their own copies unchecked. One without a
 * gateway sends packets of its own {@code channel.mtu}, and a node that needs smaller ones names
 * the size to set. A server of 0.1.0 reads only the codecs {@code 8-bit} and {@code 4-bit}, and
 * tensors to nodes of 0.1.0 are not paced. In a private run, an older server does not record the
 * rounds whose models it hands out, and an older worker's masked push can exceed the clip.
 *
 * @param release name of the release
 * @param newest version that it supports
 * @param oldest version that it still supports; 0 for releases that did not report it
 * @param wire version of the update format
 */
public record ProtocolVersions(String release, int newest, int oldest, int wire) {
  /** The name of this release. */
  public static final String RELEASE = readRelease();

  private static final int NEWEST = 6;

  // The first version whose scripts take their batches from one queue.
  private static final int SCRIPT_QUEUE = 6;

  // The first version whose nodes go on from a position in a streamed text.
  private static final int STREAM_POSITION = 6;

  // The first version whose nodes know the all-reduce.
  private static final int ALL_REDUCE = 5;

  // The first version whose nodes learn from rewards.
  private static final int REWARDS = 4;

  // The first version whose nodes know regions.
  private static final int REGIONS = 3;
  // The first version whose nodes route their data.
  private static final int PATHS = 2;
  // Releases before version 1 report none, which is read as 0.
  private static final int OLDEST = 0;

  /**
   * The versions of this release.
   *
   * @param wire version of the update format that it reads and writes
   */
  public static ProtocolVersions own(int wire) {
    return new ProtocolVersions(RELEASE, NEWEST, OLDEST, wire);
  }

  /** These versions for a run with paths, in which an older node would train on the wrong data. */
  ProtocolVersions withPaths() {
    return new ProtocolVersions(release, newest, Math.max(oldest, PATHS), wire);
  }

  /** These versions for a run with regions, in which an older node would have no server. */
  ProtocolVersions withRegions() {
    return new ProtocolVersions(release, newest, Math.max(oldest, REGIONS), wire);
  }

  /**
   * These versions for a run with rewards, in which an older node would learn the expected answers.
   */
  ProtocolVersions withRewards() {
    return new ProtocolVersions(release, newest, Math.max(oldest, REWARDS), wire);
  }

  /** These versions for a run with an all-reduce, in which an older node could not relay. */
  ProtocolVersions withAllReduce() {
    return new ProtocolVersions(release, newest, Math.max(oldest, ALL_REDUCE), wire);
  }

  /** These versions for scripts with a queue, whose batches an older node would repeat. */
  ProtocolVersions withScriptQueue() {
    return new ProtocolVersions(release, newest, Math.max(oldest, SCRIPT_QUEUE), wire);
  }

  /** These versions for a run with {@code data.position}, whose text an older node would repeat. */
  ProtocolVersions withStreamPosition() {
    return new ProtocolVersions(release, newest, Math.max(oldest, STREAM_POSITION), wire);
  }

  /** Why this release cannot join a cluster of the other one; empty if it can. */
  public String refusal(ProtocolVersions cluster) {
    if (cluster.wire != wire) {
      return sentence(cluster, "update format " + cluster.wire, "format " + wire);
    }
    if (Math.min(newest, cluster.newest) < Math.max(oldest, cluster.oldest)) {
      return sentence(cluster, "protocol " + cluster.range(), range());
    }
    return "";
  }

  private String sentence(ProtocolVersions cluster, String theirs, String ours) {
    return "the cluster runs Estafette "
        + cluster.name()
        + " ("
        + theirs
        + "), this node "
        + name()
        + " ("
        + ours
        + "); upgrade Estafette on "
        + (isOlderThan(cluster) ? "this node" : "the coordinator");
  }

  /** For a release that is {@linkplain #refusal refused} by the other. */
  public boolean isOlderThan(ProtocolVersions other) {
    return wire != other.wire ? wire < other.wire : newest < other.oldest;
  }

  /** Whether the name of this release says that it is later than the one that is running. */
  public boolean isNamedLater() {
    try {
      return ModuleDescriptor.Version.parse(release)
              .compareTo(ModuleDescriptor.Version.parse(RELEASE))
          > 0;
    } catch (IllegalArgumentException e) {
      return false;
    }
  }

  /** Maven writes the file. The manifest would be another program's in a merged jar. */
  private static String readRelease() {
    try (InputStream in = ProtocolVersions.class.getResourceAsStream("version.txt")) {
      return in == null
          ? "0.0.0-unknown"
          : new String(in.readAllBytes(), StandardCharsets.UTF_8).strip();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private String name() {
    return release.isEmpty() ? "of an unnamed release" : release;
  }

  private String range() {
    return oldest == newest ? Integer.toString(newest) : oldest + " … " + newest;
  }
}
