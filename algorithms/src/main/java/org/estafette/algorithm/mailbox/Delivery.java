package org.estafette.algorithm.mailbox;

/** How a mailbox delivers updates, which decides what consumers it suits. */
public enum Delivery {
  /** Suits every consumer. */
  EACH("each update by itself", new FifoQueue.Provider()),
  /** For servers. */
  PUSHES("pushes for a server", new MergingQueue.Provider()),
  /** For workers that wait for each other. */
  ROUNDS("neighbours' messages in the order of their rounds", new RelayQueue.Provider()),
  /** For workers that do not wait and only need the newest model of each neighbour. */
  NEWEST("only the newest model of each neighbour", new GossipQueue.Provider());

  private final String description;
  private final MailboxProvider defaultProvider;

  Delivery(String description, MailboxProvider usual) {
    this.description = description;
    this.defaultProvider = usual;
  }

  /** The default mailbox with this delivery. */
  public MailboxProvider defaultProvider() {
    return defaultProvider;
  }

  /** An empty default mailbox. */
  public UpdateQueue newMailbox(int capacity) {
    return defaultProvider.create(QueueOptions.of(capacity, 1));
  }

  /**
   * Checks that a mailbox suits a consumer that needs this delivery.
   *
   * @throws IllegalArgumentException if it does not; the message names a suitable one
   */
  public void check(UpdateQueue mailbox) {
    Delivery given = mailbox.delivery();
    if (given != EACH && given != this) {
      throw new IllegalArgumentException(
          "it delivers "
              + given.description
              + ", but the consumer needs "
              + description
              + " (expected "
              + (this == EACH ? "" : defaultProvider.methodInfo().name() + " or ")
              + EACH.defaultProvider.methodInfo().name()
              + ")");
    }
  }
}
