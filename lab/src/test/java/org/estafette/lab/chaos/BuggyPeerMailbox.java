package org.estafette.lab.chaos;

import static java.util.Objects.requireNonNull;

import java.lang.reflect.Proxy;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.ToDoubleFunction;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.mailbox.Mailbox.Arrival;
import org.estafette.algorithm.peer.PeerAlgorithm;
import org.estafette.algorithm.peer.PeerMailbox;
import org.estafette.algorithm.peer.PeerMailbox.Peers;
import org.estafette.algorithm.peer.PeerMethod;
import org.estafette.memory.FlatVector;

/** The bugs of {@link BuggyMethod}, for a mailbox as well as for a method. */
final class BuggyPeerMailbox {
  private BuggyPeerMailbox() {}

  /** Sees a call of the mailbox to its run first, and may change the arguments. */
  private interface Bug {
    void before(String call, Object[] arguments, Peers run);
  }

  static PeerAlgorithm drifting(PeerAlgorithm good) {
    return good instanceof PeerMethod method
        ? new BuggyMethod.Drifting(method)
        : with(
            good,
            (call, _, run) -> {
              if (call.equals("answer")) {
                run.model().set(0, run.model().get(0) + 1e-4);
              }
            });
  }

  static PeerAlgorithm padding(PeerAlgorithm good, int part) {
    return good instanceof PeerMethod method
        ? new BuggyMethod.Padding(method, part)
        : with(
            good,
            (call, arguments, _) -> {
              if (call.equals("pass") && arguments[1].equals(part)) {
                add(arguments, (_, into) -> into.set(0, into.get(0) + 1e-3), 0);
              }
            });
  }

  static PeerAlgorithm echoing(PeerAlgorithm good) {
    Map<PeerId, FlatVector> last = new HashMap<>();
    Map<PeerId, Double> counts = new HashMap<>();
    return good instanceof PeerMethod method
        ? new BuggyMethod.Echoing(method)
        : with(
            good,
            (call, arguments, _) -> {
              if (call.equals("take") && arguments[0] instanceof Arrival m) {
                FlatVector copy = m.values().precision().zeros(m.values().length());
                copy.copyFrom(m.values());
                last.put(m.sender(), copy);
                counts.put(m.sender(), m.weight());
              } else if (call.equals("pass") && last.containsKey(receiver(arguments))) {
                add(
                    arguments,
                    (to, into) -> into.axpy(1, requireNonNull(last.get(to))),
                    requireNonNull(counts.get(receiver(arguments))));
              }
            });
  }

  private static PeerId receiver(Object[] ofPass) {
    return (PeerId) ((List<?>) ofPass[0]).getFirst();
  }

  @SuppressWarnings("unchecked")
  private static void add(Object[] ofPass, BiConsumer<PeerId, FlatVector> change, double weight) {
    var message = (ToDoubleFunction<FlatVector>) ofPass[2];
    ofPass[2] =
        (ToDoubleFunction<FlatVector>)
            into -> {
              double mass = message.applyAsDouble(into);
              change.accept(receiver(ofPass), into);
              return mass + weight;
            };
  }

  private static PeerMailbox with(PeerAlgorithm good, Bug bug) {
    return intercepted(
        PeerMailbox.class,
        good,
        (_, given) -> {
          if (given != null && given[given.length - 1] instanceof Peers run) {
            given[given.length - 1] =
                intercepted(
                    Peers.class, run, (call, arguments) -> bug.before(call, arguments, run));
          }
        });
  }

  private static <T> T intercepted(
      Class<T> type, Object target, BiConsumer<String, Object[]> first) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (_, method, arguments) -> {
              first.accept(method.getName(), arguments);
              return method.invoke(target, arguments);
            }));
  }
}
