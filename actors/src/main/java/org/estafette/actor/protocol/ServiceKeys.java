package org.estafette.actor.protocol;

import akka.actor.typed.internal.receptionist.DefaultServiceKey;
import akka.actor.typed.receptionist.ServiceKey;

/**
 * Keys under which nodes of all releases find a service. {@link ServiceKey#create} would make the
 * message class's name part of the key, so renaming or moving that class would hide the service
 * from older nodes.
 */
public final class ServiceKeys {
  private ServiceKeys() {}

  /**
   * A key that stays the same as in the first release.
   *
   * @param type name of the message class in the first release
   */
  public static <M> ServiceKey<M> of(String id, String type) {
    return new DefaultServiceKey<>(id, type);
  }
}
