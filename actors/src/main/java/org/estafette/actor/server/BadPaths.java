package org.estafette.actor.server;

import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.estafette.actor.control.RegisteredWorker;
import org.estafette.actor.protocol.ServerMessage;
import org.estafette.notice.Texts;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells the user of network paths between members that lose packets. Used by the actor's thread.
 */
final class BadPaths {
  private static final Logger LOG = LoggerFactory.getLogger(BadPaths.class);

  /** A network that isolates its clients has a bad path for every pair. */
  private static final int MOST_NAMED = 6;

  private final Supplier<Stream<RegisteredWorker>> workers;
  private final Consumer<String> notes;
  private final Set<Finding> named = new HashSet<>();

  /** The pair is unordered, because both of its members usually report the same fault. */
  private record Finding(Set<String> pair, int packets) {}

  BadPaths(Supplier<Stream<RegisteredWorker>> workers, Consumer<String> notes) {
    this.workers = workers;
    this.notes = notes;
  }

  void on(ServerMessage.BadPath m) {
    String path = "from " + name(m.from()) + " to " + name(m.to());
    String text =
        m.packets() == 0
            ? "UDP packets "
                + path
                + " get no answer, so their updates go through the coordinator while that lasts;"
                + " allowing UDP between the two would spare its line"
            : Texts.format(
                "large UDP packets vanish on the way %s, as in a tunnel, so updates go there in"
                    + " packets of %s bytes",
                path, m.packets());
    LOG.info("{}", text);
    Finding finding = new Finding(Set.copyOf(Stream.of(m.from(), m.to()).toList()), m.packets());
    if (named.size() <= MOST_NAMED && named.add(finding)) {
      notes.accept(
          named.size() <= MOST_NAMED
              ? text
              : "more paths between members are bad; the run's log names them");
    }
  }

  private String name(String udp) {
    return workers
        .get()
        .filter(worker -> !worker.guest() && udp.equals(worker.endpoint().udp()))
        .map(worker -> worker.id() + " (" + udp + ")")
        .findFirst()
        .orElse(udp);
  }
}
