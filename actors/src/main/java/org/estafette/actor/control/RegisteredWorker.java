package org.estafette.actor.control;

import akka.actor.typed.ActorRef;
import java.util.List;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.estafette.actor.protocol.WorkerMessage;
import org.estafette.algorithm.PeerId;
import org.estafette.channel.Endpoint;
import org.estafette.training.config.key.Extensions;
import org.estafette.training.run.RunExtension;

/**
 * A worker that takes part in the run.
 *
 * @param key identifies it across restarts: a replacement with the same key gets the same slot
 * @param incarnation counts the workers that have had this slot
 * @param endpoint receives its tensors
 */
public record RegisteredWorker(
    PeerId id, String key, int incarnation, ActorRef<WorkerMessage> actor, Endpoint endpoint) {
  /** The words in the keys that a run gives to its threads, processes and extensions. */
  public static final List<String> OWN_KEYS =
      Stream.concat(
              Stream.of("local", "process"),
              Extensions.all(RunExtension.class).stream()
                  .flatMap(e -> e.ownKeys().stream())
                  .sorted())
          .toList();

  private static final Pattern STARTED =
      Pattern.compile("(?:" + String.join("|", OWN_KEYS) + ")-(\\d{1,5})");

  /** The number in the key of a worker that the run has started itself; empty for any other. */
  public static OptionalInt numberInRun(String key) {
    Matcher started = STARTED.matcher(key);
    return started.matches()
        ? OptionalInt.of(Integer.parseInt(started.group(1)))
        : OptionalInt.empty();
  }

  public static boolean startedByRun(String key) {
    return numberInRun(key).isPresent();
  }

  public void tell(WorkerMessage message) {
    actor.tell(message);
  }

  public boolean guest() {
    return endpoint.guest() != 0;
  }

  /** Whether it shares the coordinator's machine, so that no line lies between them. */
  public boolean isBeside() {
    return !guest() && endpoint.onThisMachine();
  }
}
