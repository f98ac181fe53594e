package org.estafette.algorithm;

import java.util.Optional;
import org.apiguardian.api.API;
import org.estafette.notice.Require;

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

  /** The most subservers that a run can have. */
  public static final int MAX_SUBSERVERS = 1000;

  /** The slots of subservers begin far above those of ordinary workers. */
  private static final int FIRST_SUBSERVER = 1 << 28;

  /**
   * A subserver of a real run, counted from 0. It serves some workers, and passes their steps on as
   * a worker of the main server.
   */
  public static PeerId subserver(int number) {
    if (number < 0 || number >= MAX_SUBSERVERS) {
      throw new IllegalArgumentException(
          "subserver=" + number + " (expected 0 … " + (MAX_SUBSERVERS - 1) + ")");
    }
    return new PeerId(FIRST_SUBSERVER + number);
  }

  /** The number of this subserver, if it {@link #isSubserver}. */
  public int subserver() {
    return slot - FIRST_SUBSERVER;
  }

  public boolean isSubserver() {
    return slot >= FIRST_SUBSERVER && slot < FIRST_SUBSERVER + MAX_SUBSERVERS;
  }

  /** Whether a name, as written by {@link #toString}, is that of a subserver. */
  public static boolean isSubserver(String name) {
    return name.startsWith(SubserverNames.PREFIX);
  }

  public static PeerId worker(int slot) {
    Require.argument(slot >= 0, "slot=%s (expected >= 0)", slot);
    return new PeerId(slot);
  }

  /** Parses a name as written by {@link #toString}; empty if it is not one. */
  public static Optional<PeerId> named(String name) {
    if (name.equals("server")) {
      return Optional.of(SERVER);
    }
    if (isSubserver(name)) {
      String number = name.substring(SubserverNames.PREFIX.length());
      return number.matches("0|[1-9][0-9]{0,2}")
          ? Optional.of(subserver(Integer.parseInt(number)))
          : Optional.empty();
    }
    return name.matches("worker-(0|[1-9][0-9]{0,8})")
        ? Optional.of(worker(Integer.parseInt(name.substring("worker-".length()))))
        : Optional.empty();
  }

  public boolean isServer() {
    return slot < 0;
  }

  @Override
  public int compareTo(PeerId other) {
    return Integer.compare(slot, other.slot);
  }

  @Override
  public String toString() {
    return isServer()
        ? "server"
        : isSubserver() ? SubserverNames.PREFIX + subserver() : "worker-" + slot;
  }
}
