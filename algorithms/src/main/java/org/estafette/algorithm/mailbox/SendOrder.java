package org.estafette.algorithm.mailbox;

import org.estafette.algorithm.ExchangeTag;
import org.estafette.algorithm.Header;
import org.estafette.algorithm.NeighbourModel;
import org.estafette.algorithm.NeighbourShare;
import org.estafette.algorithm.Update;

/**
 * Tells which of two messages from one sender was sent later, regardless of the order of arrival.
 */
final class SendOrder {
  private SendOrder() {}

  static int compare(Update a, Update b) {
    Header x = a.header();
    Header y = b.header();
    int order = Integer.compare(x.incarnation(), y.incarnation());
    if (order == 0) {
      order = Long.compare(x.sequence(), y.sequence());
    }
    return order;
  }

  /** Compares generation, round within the generation, and exchange. */
  static int compareRounds(Update a, Update b) {
    Header x = a.header();
    Header y = b.header();
    int order = Long.compare(x.generation(), y.generation());
    if (order == 0) {
      order = Long.compare(x.version(), y.version());
    }
    return order == 0 ? Integer.compare(tag(a).exchange(), tag(b).exchange()) : order;
  }

  static ExchangeTag tag(Update update) {
    return switch (update) {
      case NeighbourModel m -> m.tag();
      case NeighbourShare s -> s.tag();
      default ->
          throw new IllegalArgumentException(
              "a mailbox between workers was offered a "
                  + update.getClass().getSimpleName()
                  + " (expected a NeighbourModel or a NeighbourShare); choose another mailbox for"
                  + " this actor");
    };
  }
}
