package org.estafette.actor.stage;

import java.util.regex.Pattern;
import org.estafette.actor.host.HostInfo;
import org.estafette.algorithm.stage.chain.LayerPlacement;
import org.jspecify.annotations.Nullable;

/** What the coordinator knows of a stage host. Used by its actor. */
final class KnownHost {
  private static final Pattern OWN = Pattern.compile("(?:local|process)-\\d+");

  final HostInfo info;
  final double speed;

  /** Null until the first has come. */
  Signal.@Nullable Report report;

  /** Seconds since it was last heard. */
  int silence;

  /** Whether the host has sent nothing for too long. */
  boolean silent;

  /** Whether the roster may place layers on the host. */
  boolean enlisted;

  KnownHost(HostInfo info, double speed) {
    this.info = info;
    this.speed = speed;
  }

  int number() {
    return info.number();
  }

  boolean hangs() {
    return report != null && report.activity() == Signal.Activity.HANGING;
  }

  /** Whether the run has started it, as a thread or a process. */
  boolean own() {
    return isOwn(info);
  }

  static boolean isOwn(HostInfo host) {
    return !host.guest() && OWN.matcher(host.key()).matches();
  }

  String name() {
    String machine = info.facts().host();
    return own() || machine.isEmpty() || info.key().startsWith(machine)
        ? info.key()
        : info.key() + " on " + machine;
  }

  LayerPlacement.Host candidate() {
    return new LayerPlacement.Host(
        number(), speed, info.offer().memoryBytes(), report == null ? null : report.held());
  }
}
