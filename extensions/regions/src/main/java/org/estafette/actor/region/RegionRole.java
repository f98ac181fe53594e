package org.estafette.actor.region;

import java.util.Objects;
import org.estafette.actor.protocol.ServerMessage;
import org.jspecify.annotations.Nullable;

/**
 * What somebody who registers is to a region.
 *
 * @param name of the region
 * @param server whether it offers to be the region's server; otherwise it is one of its workers
 */
public record RegionRole(String name, boolean server) {
  private static final String SERVER = "server of ";
  private static final String WORKER = "worker in ";

  /** Null if the registration names no region. */
  static @Nullable RegionRole of(ServerMessage.Register registration) {
    String text = Objects.requireNonNullElse(registration.role(), "");
    if (text.startsWith(SERVER)) {
      return new RegionRole(text.substring(SERVER.length()), true);
    }
    return text.startsWith(WORKER) ? new RegionRole(text.substring(WORKER.length()), false) : null;
  }

  public String text() {
    return (server ? SERVER : WORKER) + name;
  }
}
