package org.estafette.actor.discovery;

import java.util.List;

/**
 * A source of the addresses of a cluster's nodes. Lookups may return different addresses, because
 * files are edited and pods move. Lookups block.
 */
public interface AddressSource extends AutoCloseable {
  /**
   * Looks the addresses up. If no cluster exists, the first node in the list may form one; the
   * order is therefore the same for all nodes.
   *
   * @return at least one
   * @throws LookupException if there is none at the moment
   */
  List<HostPort> lookUp() throws LookupException;

  /** The text that was given to {@code --join}. */
  @Override
  String toString();

  @Override
  default void close() {}
}
