package org.estafette.actor.run;

import org.estafette.actor.config.ExchangeSection.Overlap;
import org.estafette.actor.config.RunConfig;
import org.estafette.actor.process.Processes;
import org.estafette.algorithm.codec.PushEncoder;
import org.estafette.memory.Footprint;
import org.estafette.memory.Footprint.Place;
import org.estafette.memory.Layout;
import org.estafette.memory.Pages;
import org.estafette.memory.TensorSpec;

/**
 * What a worker holds beside its trainer. The server's answer, which it reads in place, and the
 * messages of neighbours are counted with the node's port.
 *
 * @param onCpu whether its trainer computes on the CPU, in this JVM
 * @param slowLink whether to count what it only takes up if exchanges are slow
 */
record WorkerFootprint(
    RunConfig config, Layout layout, ConfiguredCodecs codecs, boolean onCpu, boolean slowLink) {
  static final String HOLDER = "worker";

  /** Of the exchange with the server or the neighbours. */
  Footprint ofExchange() {
    return config.withoutServer() ? withNeighbours() : withServer();
  }

  /** Of the exchange with a training process, whose own memory is unknown. */
  Footprint ofProcess() {
    return vectors("shared with the training process", Processes.SHARED_VECTORS);
  }

  /**
   * What a worker that trains only the core holds in addition: the core's start, and that part of
   * its push for which the core's smaller gradient does not make room.
   */
  Footprint ofCoreAlone(Layout core) {
    long bytes = Float.BYTES * core.length();
    long push = vector() - push(false).bytes();
    return Footprint.of(HOLDER, "start of the core's round", Place.HOST, bytes)
        .plus(Footprint.of(HOLDER, "push", Place.HOST, Math.max(bytes, push - bytes)));
  }

  private Footprint withServer() {
    PushEncoder.Memory codec = codecs.pushMemory(slowLink);
    Overlap overlap = config.exchange().overlap();
    boolean overlaps = overlap == Overlap.ON || overlap == Overlap.AUTO && slowLink;
    long personal =
        ConfiguredPrivacy.personal(config, layout).stream().mapToLong(TensorSpec::size).sum();
    // Each of these makes its own version of the answer, or keeps an answer until the next one.
    int starts =
        (codec.changesStart() || codec.keepsAnswer() ? 1 : 0)
            + (personal > 0 ? 1 : 0)
            + (config.ownStrategy().named() ? 1 : 0);
    // An overlapped round has a start of its own, which a GPU keeps in its memory.
    int overlapped = !overlaps ? 0 : (codec.keepsAnswer() ? 1 : 0) + (onCpu || external() ? 1 : 0);
    return vectors("start of the round", starts + overlapped)
        .plus(push(overlaps))
        .plus(Footprint.of(HOLDER, "personal tensors", Place.HOST, Float.BYTES * personal))
        .plus(Footprint.of(HOLDER, "error feedback", Place.HOST, codec.state()))
        .plus(Footprint.of(HOLDER, "encoded push", Place.HOST, codec.push()));
  }

  private Footprint withNeighbours() {
    return vectors("model between rounds", 1)
        .plus(vectors("start of the round", 1))
        .plus(vectors("state of the method", ConfiguredPeers.vectors(config)))
        .plus(push(false));
  }

  /** Nothing where it takes the memory that the gradient has given back. */
  private Footprint push(boolean duringSteps) {
    boolean replacesGradient =
        onCpu && !duringSteps && Pages.releases(vector()) && !ConfiguredMethods.hasStages(config);
    return vectors("push", replacesGradient ? 0 : 1);
  }

  private boolean external() {
    return config.model().external();
  }

  private long vector() {
    return Float.BYTES * layout.length();
  }

  private Footprint vectors(String purpose, int count) {
    return Footprint.of(HOLDER, purpose, Place.HOST, count * vector());
  }
}
