package org.estafette.actor.gateway;

import org.estafette.actor.protocol.WorkerMessage;
import org.estafette.channel.FrameHeader;
import org.jspecify.annotations.Nullable;

/**
 * The worker for which a message or a frame speaks.
 *
 * @param incarnation 0 if it names none
 */
record Sender(long slot, long incarnation) {
  /** Whether messages of this class say which worker they come from. */
  static boolean isNamedIn(Class<?> message) {
    return Fields.of(message).stream().anyMatch(f -> f.name().equals("slot"));
  }

  /** The sender of a message that names one. */
  static Sender of(Object message) {
    return new Sender(number(message, "slot"), number(message, "incarnation"));
  }

  static Sender of(FrameHeader frame) {
    return new Sender(frame.sender(), frame.incarnation());
  }

  /** Whom this message registers; null if it is another message. */
  static @Nullable Sender registeredBy(Object message) {
    return message instanceof WorkerMessage.Registered
            || message instanceof WorkerMessage.PeerRegistered
        ? of(message)
        : null;
  }

  private static int number(Object message, String name) {
    for (Fields.Field field : Fields.of(message.getClass())) {
      if (field.name().equals(name) && field.in(message) instanceof Integer number) {
        return number;
      }
    }
    return 0;
  }
}
