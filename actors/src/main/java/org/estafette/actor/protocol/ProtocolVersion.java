package org.estafette.actor.protocol;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import org.estafette.training.record.PlainText;
import org.estafette.training.wire.Protocol;

/**
 * A node's release, and the {@linkplain Protocol#VERSION version of its protocol}. Nodes of all
 * protocols read this, so its fields never change.
 *
 * @param release name of the release
 * @param wire version of the protocol
 */
public record ProtocolVersion(String release, int wire) {
  /** The name of this release. */
  public static final String RELEASE = readRelease();

  /** That of this node. */
  public static final ProtocolVersion OWN = new ProtocolVersion(RELEASE, Protocol.VERSION);

  public ProtocolVersion {
    release = PlainText.line(release, PlainText.NAME);
  }

  /** Whether a node of this version can train with this process. */
  public boolean isCompatible() {
    return wire == OWN.wire;
  }

  /**
   * Says that a node of this version and this process cannot train together, and what to do.
   *
   * @param who names that node
   */
  public String refusal(String who) {
    return who
        + " runs "
        + this
        + ", and this node "
        + OWN
        + "; upgrade Estafette on "
        + (wire < OWN.wire ? who : "this node");
  }

  @Override
  public String toString() {
    return "Estafette " + release + " (protocol " + wire + ")";
  }

  /** Maven writes the file. The manifest would be another program's in a merged jar. */
  private static String readRelease() {
    try (InputStream in = ProtocolVersion.class.getResourceAsStream("version.txt")) {
      return in == null
          ? "0.0.0-unknown"
          : new String(in.readAllBytes(), StandardCharsets.UTF_8).strip();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
