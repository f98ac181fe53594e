package org.estafette.actor.mailbox;

import akka.actor.AbstractExtensionId;
import akka.actor.ActorRef;
import akka.actor.ActorSystem;
import akka.actor.ExtendedActorSystem;
import akka.actor.Extension;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.estafette.algorithm.mailbox.UpdateQueue;
import org.jspecify.annotations.Nullable;

/** The update mailboxes of an actor system by their owners' paths, for actors and metrics. */
public final class MailboxRegistry implements Extension {
  private static final Id ID = new Id();
  private final Map<String, UpdateMessageQueue> byPath = new ConcurrentHashMap<>();

  private volatile @Nullable Supplier<UpdateQueue> chosen;

  private MailboxRegistry() {}

  /**
   * Sets the policy of all mailboxes created from now on. A joining node learns the run's policy
   * only when its actor system already exists.
   */
  public void choose(Supplier<UpdateQueue> policy) {
    chosen = policy;
  }

  UpdateQueue chosen() {
    Supplier<UpdateQueue> policy = chosen;
    if (policy == null) {
      throw new IllegalStateException(
          "no mailbox policy is set (expected MailboxRegistry.choose before its actor is spawned)");
    }
    return policy.get();
  }

  public static MailboxRegistry get(ActorSystem system) {
    return ID.get(system);
  }

  void register(ActorRef owner, UpdateMessageQueue queue) {
    byPath.put(owner.path().toStringWithoutAddress(), queue);
  }

  /** The mailbox of that actor; null if it is not an update mailbox. */
  public @Nullable UpdateMessageQueue find(ActorRef owner) {
    return byPath.get(owner.path().toStringWithoutAddress());
  }

  /** Updates waiting in all mailboxes of this node. */
  public int waiting() {
    return byPath.values().stream().mapToInt(UpdateMessageQueue::waiting).sum();
  }

  private static final class Id extends AbstractExtensionId<MailboxRegistry> {
    @Override
    public MailboxRegistry createExtension(ExtendedActorSystem system) {
      return new MailboxRegistry();
    }
  }
}
