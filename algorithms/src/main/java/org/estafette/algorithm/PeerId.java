package org.estafette.algorithm;

import java.util.Optional;
import org.apiguardian.api.API;

/**
 * A member of a run: the server, or a worker identified by its slot. A replacement takes over its
 * predecessor's slot with a higher incarnation.
 *
 * @param slot worker slot 0, 1, …; −1 is the server
 */
@API(status = API.Status.STABLE)
public record PeerId(int slot) implements Comparable<PeerId> {
  /** The owner of the global model. */
  public static final PeerId SERVER = new PeerId(-1);

  /** The most regions that a run can have. */
  public static final int MAX_REGIONS = 1000;

  /** The servers of regions are workers of the main server, in slots that no other one reaches. */
  private static final int FIRST_REGION = 1 << 28;

  /** The server of a region of a real run, counted from 0. */
  public static PeerId region(int region) {
    if (region < 0 || region >= MAX_REGIONS) {
      throw new IllegalArgumentException(
          "region=" + region + " (expected 0 … " + (MAX_REGIONS - 1) + ")");
    }
    return new PeerId(FIRST_REGION + region);
  }

  /** The number of the region whose server this is, if it {@link #isRegion}. */
  public int region() {
    return slot - FIRST_REGION;
  }

  /** Whether this is the server of a region. */
  public boolean isRegion() {
    return slot >= FIRST_REGION && slot < FIRST_REGION + MAX_REGIONS;
  }

  /** Whether a name, as written by {@link #toString}, is that of a region's server. */
  public static boolean isRegion(String name) {
    return name.startsWith("region-");
  }

  /** The worker in that slot. */
  public static PeerId worker(int slot) {
    if (slot < 0) {
      throw new IllegalArgumentException("slot=" + slot + " (expected >= 0)");
    }
    return new PeerId(slot);
  }

  /** Parses a name as written by {@link #toString}; empty if it is not one. */
  public static Optional<PeerId> named(String name) {
    if (name.equals("server")) {
      return Optional.of(SERVER);
    }
    if (name.matches("region-(0|[1-9][0-9]{0,2})")) {
      return Optional.of(region(Integer.parseInt(name.substring("region-".length()))));
    }
    return name.matches("worker-(0|[1-9][0-9]{0,8})")
        ? Optional.of(worker(Integer.parseInt(name.substring("worker-".length()))))
        : Optional.empty();
  }

  /** Whether this is the server. */
  public boolean isServer() {
    return slot < 0;
  }

  @Override
  public int compareTo(PeerId other) {
    return Integer.compare(slot, other.slot);
  }

  @Override
  public String toString() {
    return isServer() ? "server" : isRegion() ? "region-" + region() : "worker-" + slot;
  }
}
