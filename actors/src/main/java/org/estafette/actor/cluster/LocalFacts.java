package org.estafette.actor.cluster;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.estafette.actor.protocol.NodeFacts;
import org.estafette.channel.Endpoint;
import org.estafette.platform.Platform;
import org.estafette.training.record.summary.MachineInfo;
import org.estafette.training.run.RunParts;

public final class LocalFacts {
  private LocalFacts() {}

  /** The facts of a node whose workers are about to start. */
  static NodeFacts of(RunParts parts, String route, boolean ownData) {
    NodeFacts facts =
        new NodeFacts(
            hostName(), hardware(parts.engine().gpus(parts.threads().workers())), route, ownData);
    facts = parts.config().faults().enabled() ? facts : facts.refusingFaults();
    return parts.engine().divides() ? facts.dividingSteps() : facts;
  }

  /** The same for a host of a part of the model, which computes on these GPUs. */
  public static NodeFacts ofHost(List<String> gpus, String route) {
    return new NodeFacts(hostName(), hardware(gpus), route, false);
  }

  /** How tensors travel from a member to the server. */
  static String route(Endpoint own, Endpoint server) {
    if (own.sharesMemoryWith(server)) {
      return "shared memory";
    }
    return own.mtu() > 0 ? "UDP, packets of " + own.mtu() + " bytes" : "UDP";
  }

  /** The name of this machine; "node" if it has none. */
  public static String hostName() {
    return Platform.current().machine().name().orElse("node");
  }

  private static String hardware(List<String> gpus) {
    MachineInfo machine = MachineInfo.here();
    List<String> parts = new ArrayList<>();
    parts.add(machine.processors() + (machine.processors() == 1 ? " core" : " cores"));
    if (machine.memoryBytes() > 0) {
      double gigabytes = machine.memoryBytes() / 1e9;
      parts.add(String.format(Locale.ROOT, gigabytes < 10 ? "%.1f GB" : "%.0f GB", gigabytes));
    }
    for (String gpu : gpus.stream().distinct().toList()) {
      long count = gpus.stream().filter(gpu::equals).count();
      parts.add(count == 1 ? gpu : count + " x " + gpu);
    }
    return String.join(", ", parts);
  }
}
