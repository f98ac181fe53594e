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

/** Counts {@link Exchange#workerFootprint}. */
record WorkerFootprint(Exchange.Setup setup, Engine.Site site) {
  private static final String HOLDER = "worker";

  /** With {@code slowLink}, it counts the compression and overlap that "auto" may start. */
  Footprint withServer(boolean slowLink) {
    RunConfig config = setup.config();
    PushEncoder.Memory codec = setup.codecs().pushMemory(slowLink);
    Overlap overlap = config.exchange().overlap();
    boolean overlaps = overlap == Overlap.ON || overlap == Overlap.AUTO && slowLink;
    Map<String, Long> kept = setup.protection().keptBytes();
    // The codec, the protection and a user's strategy may each hold their own copy of the answer.
    int starts =
        (codec.changesStart() || codec.keepsAnswer() ? 1 : 0)
            + (kept.isEmpty() ? 0 : 1)
            + (config.ownStrategy().named() ? 1 : 0);
    // An overlapped round needs its own copy of its starting point. On a GPU, that copy is in the
    // GPU's memory.
    int overlapped =
        !overlaps ? 0 : (codec.keepsAnswer() ? 1 : 0) + (site != Engine.Site.GPU ? 1 : 0);
    int initial = slowLink && setup.codecs().computesInitialAdapters() ? 1 : 0;
    Footprint all =
        vectors("start of the round", starts + overlapped)
            .plus(push(overlaps))
            .plus(vectors("initial adapters", initial));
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

  /** A push costs nothing if it can reuse the memory that the gradient has released. */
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
