package org.estafette.lab.history.peer;

import java.util.HashMap;
import java.util.Map;
import org.estafette.history.MessageId;
import org.jspecify.annotations.Nullable;

/** Tells the checks what each message holds. */
final class Sendings implements PeerHistoryCheck {
  private final Map<MessageId, PeerHistoryEvent.Sent> sent = new HashMap<>();
  private @Nullable MessageId lastEnded;

  /** Null if nobody has sent that message. */
  PeerHistoryEvent.@Nullable Sent sending(@Nullable MessageId messageId) {
    return sent.get(messageId);
  }

  /** The message that a {@code Taken} event refers to: the last one to end. */
  @Nullable MessageId lastEnded() {
    return lastEnded;
  }

  @Override
  public void accept(PeerHistoryEvent event) {
    if (event instanceof PeerHistoryEvent.Sent e) {
      sent.putIfAbsent(e.messageId(), e);
    } else if (event instanceof PeerHistoryEvent.Ended e) {
      lastEnded = e.messageId();
    }
  }
}
