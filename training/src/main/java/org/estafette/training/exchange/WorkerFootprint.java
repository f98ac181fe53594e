package org.estafette.training.exchange;

import java.util.Map;
import org.estafette.algorithm.codec.PushEncoder;
import org.estafette.memory.Footprint;
import org.estafette.memory.Footprint.Place;
import org.estafette.memory.Pages;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.section.ExchangeSection.Overlap;
import org.estafette.training.engine.Engine;
import org.estafette.training.method.ConfiguredPeers;
import org.estafette.training.plan.Round;

/**
 * What a worker holds beside its trainer. The server's answer, which it reads in place, and the
 * messages of neighbours are counted with the node's port.
 */
record WorkerFootprint(Exchange.Setup setup, Engine.Site site) {
  private static final String HOLDER = "worker";

  /**
   * @param slowLink whether to count what it only takes up if exchanges are slow
   */
  Footprint withServer(boolean slowLink) {
    RunConfig config = setup.config();
    PushEncoder.Memory codec = setup.codecs().pushMemory(slowLink);
    Overlap overlap = config.exchange().overlap();
    boolean overlaps = overlap == Overlap.ON || overlap == Overlap.AUTO && slowLink;
    Map<String, Long> kept = setup.protection().keptBytes();
    // Each of these makes its own version of the answer, or keeps an answer until the next one.
    int starts =
        (codec.changesStart() || codec.keepsAnswer() ? 1 : 0)
            + (kept.isEmpty() ? 0 : 1)
            + (config.ownStrategy().named() ? 1 : 0);
    // An overlapped round has a start of its own, which a GPU keeps in its memory.
    int overlapped =
        !overlaps ? 0 : (codec.keepsAnswer() ? 1 : 0) + (site != Engine.Site.GPU ? 1 : 0);
    Footprint all =
        vectors("start of the round", starts + overlapped)
            .plus(push(overlaps))
            .plus(
                vectors(
                    "initial adapters",
                    slowLink && setup.codecs().computesInitialAdapters() ? 1 : 0));
    for (Map.Entry<String, Long> own : kept.entrySet()) {
      all = all.plus(Footprint.of(HOLDER, own.getKey(), Place.HOST, own.getValue()));
    }
    return all.plus(Footprint.of(HOLDER, "error feedback", Place.HOST, codec.state()))
        .plus(Footprint.of(HOLDER, "encoded push", Place.HOST, codec.push()));
  }

  Footprint withNeighbours() {
    return vectors("model between rounds", 1)
        .plus(vectors("start of the round", 1))
        .plus(vectors("state of the method", ConfiguredPeers.vectors(setup.config())))
        .plus(push(false));
  }

  /** Nothing where it takes the memory that the gradient has given back. */
  private Footprint push(boolean duringSteps) {
    boolean replacesGradient =
        site == Engine.Site.CPU
            && !duringSteps
            && Pages.releases(setup.vectorBytes())
            && !setup.plan().has(Round.PHASES);
    return vectors("push", replacesGradient ? 0 : 1);
  }

  private Footprint vectors(String purpose, int count) {
    return Footprint.of(HOLDER, purpose, Place.HOST, count * setup.vectorBytes());
  }
}
