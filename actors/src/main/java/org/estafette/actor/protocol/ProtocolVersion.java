package org.estafette.actor.protocol;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import org.estafette.notice.Texts;
import org.estafette.training.record.PlainText;
import org.estafette.training.wire.Protocol;

/**
 * A node's release, and the {@linkplain Protocol#VERSION version of its protocol}. Nodes of all
 * protocols read this record, so its fields never change.
 */
public record ProtocolVersion(String release, int wire) {
  public static final String RELEASE = readRelease();
  public static final ProtocolVersion OWN = new ProtocolVersion(RELEASE, Protocol.VERSION);

  public ProtocolVersion {
    release = PlainText.line(release, PlainText.NAME);
  }

  /** Whether a node of this version can train with this process. */
  public boolean isCompatible() {
    return wire == OWN.wire;
  }

  /** The message that refuses node {@code who} for its version, and says which side to upgrade. */
  public String refusal(String who) {
    return Texts.format(
        "%s runs %s, and this node %s; upgrade Estafette on %s",
        who, this, OWN, wire < OWN.wire ? who : "this node");
  }

  @Override
  public String toString() {
    return "Estafette " + release + " (protocol " + wire + ")";
  }

  /** Maven writes this file. A merged jar's manifest would have another program's version. */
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
