package org.estafette.actor.mailbox;

import akka.actor.ActorRef;
import akka.actor.ActorSystem;
import akka.dispatch.MailboxType;
import akka.dispatch.MessageQueue;
import akka.dispatch.ProducesMessageQueue;
import com.typesafe.config.Config;
import scala.Option;

/** Akka mailbox type that uses the policy set with {@link MailboxRegistry#choose}. */
public final class UpdateMailbox implements MailboxType, ProducesMessageQueue<UpdateMessageQueue> {

  public UpdateMailbox(ActorSystem.Settings settings, Config config) {}

  @Override
  public MessageQueue create(Option<ActorRef> owner, Option<ActorSystem> system) {
    MailboxRegistry registry = MailboxRegistry.get(system.get());
    UpdateMessageQueue queue = new UpdateMessageQueue(registry.chosen());
    if (owner.isDefined()) {
      registry.register(owner.get(), queue);
    }
    return queue;
  }
}
