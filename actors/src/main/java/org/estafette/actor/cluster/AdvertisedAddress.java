package org.estafette.actor.cluster;

import java.time.Duration;
import java.util.function.Consumer;
import org.estafette.actor.discovery.AddressSource;
import org.estafette.actor.discovery.HostPort;
import org.estafette.actor.discovery.JoinException;
import org.estafette.actor.discovery.LocalAddress;
import org.estafette.actor.discovery.LookupException;
import org.estafette.notice.Notice;

/** Finds the address of this machine that the cluster can reach. */
final class AdvertisedAddress {
  private static final Duration LOOKUP_INTERVAL = Duration.ofSeconds(1);

  private AdvertisedAddress() {}

  /**
   * Blocks until an address of the cluster is known.
   *
   * @throws JoinException if none was found within the timeout
   */
  static String find(AddressSource source, Duration timeout, Consumer<Notice> notices) {
    long began = System.nanoTime();
    String lastReported = "";
    while (true) {
      String why = "";
      try {
        for (HostPort one : source.lookUp()) {
          try {
            return LocalAddress.towards(one);
          } catch (JoinException e) {
            why = String.valueOf(e.getMessage());
          }
        }
      } catch (LookupException e) {
        why = String.valueOf(e.getMessage());
      }
      if (System.nanoTime() - began > timeout.toNanos()) {
        throw JoinException.temporary("no node to join via " + source + ": " + why);
      }
      if (!why.equals(lastReported)) {
        notices.accept(Notice.plain("waiting for an address to join: " + why));
        lastReported = why;
      }
      try {
        Thread.sleep(LOOKUP_INTERVAL);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw JoinException.temporary("interrupted while looking for " + source);
      }
    }
  }
}
