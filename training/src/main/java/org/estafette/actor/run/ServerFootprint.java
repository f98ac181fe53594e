package org.estafette.actor.run;

import org.estafette.actor.config.RunConfig;
import org.estafette.algorithm.codec.PushEncoder;
import org.estafette.memory.Footprint;
import org.estafette.memory.Footprint.Place;
import org.estafette.memory.Precision;

/**
 * What the server and the port of a node hold at their peak, as long as no link is slow.
 *
 * @param vector bytes of the model
 * @param modules bytes of the modules that the server's process holds; 0 without paths
 * @param partial whether a push may cover only some of the parameters
 * @param codecs of the run
 * @param streamBytes what this node pays for one stream
 * @param local workers of the node
 * @param remote workers at other nodes that this one serves
 */
record ServerFootprint(
    RunConfig config,
    long vector,
    long modules,
    boolean partial,
    ConfiguredCodecs codecs,
    long streamBytes,
    int local,
    int remote) {
  /** Of the node that hosts the run. */
  Footprint ofCoordinator() {
    PortPlan port = PortPlan.of(config, vector, local, workers());
    if (config.withoutServer()) {
      return vectors("run", "mean model, and the next one with its sum", 3)
          .plus(inBackground("run"))
          .plus(ofPeers(port));
    }
    // For regions, the main server has the momentum and the buffer of delayed Nesterov.
    int outer = config.regions().enabled() ? 2 : outerVectors();
    int sending = port.handsOver() && !codecs.alwaysEncodes() ? remote : workers();
    if (config.paths().enabled()) {
      return ofPaths(outer).plus(ofExchange(port, sending));
    }
    return vectors("server", "parameters", 1)
        .plus(vectors("server", "outer optimizer", outer + aggregates()))
        .plus(vectors("server", "partial pushes", forPartialPushes(outer)))
        .plus(vectors("server", "pushes", pushes(port, sending)))
        .plus(vectors("server", "earlier versions in answers", versions(port, sending)))
        .plus(inBackground("server"))
        .plus(vectors("checkpoint", "copy of the outer optimizer", outer))
        .plus(vectors("channel", "answers to the workers here", answersHere(port)))
        .plus(ofCodec())
        .plus(decoding(codecs.alwaysEncodes() ? codecs.pushMemory(false).push() : 0))
        .plus(streams(remote));
  }

  /** A snapshot copies every module that changes while it is validated or saved. */
  private Footprint ofPaths(int outer) {
    int snapshots = PortPlan.large(vector) ? 1 : 2;
    return Footprint.of("server", "modules", Place.HOST, modules)
        .plus(Footprint.of("server", "outer optimizer", Place.HOST, outer * modules))
        .plus(
            Footprint.of(
                "server",
                "modules being validated or saved",
                Place.HOST,
                (snapshots + outer) * modules))
        .plus(vectors("server", "paths being assembled, validated and saved", 4 + aggregates()))
        .plus(ofModuleServers());
  }

  /** Servers in this JVM need no streams. */
  private Footprint ofModuleServers() {
    int servers = config.paths().servers();
    return vectors("channel", "pieces for module servers", Math.min(1, servers))
        .plus(streams(local > 0 ? servers - ConfiguredModules.local(config) : servers));
  }

  /** No two workers share the answer with their path. */
  private Footprint ofExchange(PortPlan port, int sending) {
    return vectors("server", "pushes", pushes(port, sending))
        .plus(vectors("server", "answers", codecs.answerBytes() > 0 ? 0 : workers()))
        .plus(vectors("channel", "answers to the workers here", answersHere(port)))
        .plus(ofCodec())
        .plus(decoding(codecs.alwaysEncodes() ? codecs.pushMemory(false).push() : 0))
        .plus(streams(remote));
  }

  /**
   * Of that many servers of regions.
   *
   * @param workers that they serve together
   */
  Footprint ofRegions(int regions, int workers) {
    PushEncoder.Memory encoder = codecs.pushMemory(true);
    long codec = encoder.state() + encoder.push() + (encoder.keepsAnswer() ? vector : 0);
    return vectors("region", "parameters, and those of the last merge", 2L * regions)
        .plus(
            vectors("region", "outer optimizer", (long) regions * (outerVectors() + aggregates())))
        .plus(vectors("region", "push to the main server, and its answer", 2L * regions))
        .plus(vectors("region", "pushes and answers of its workers", workers + 2L * regions))
        .plus(Footprint.of("region", "codec", Place.HOST, regions * codec));
  }

  private int outerVectors() {
    return ConfiguredMethods.outer(config, 1, Precision.FLOAT32).vectors().size();
  }

  /** Of a node that only has workers. */
  Footprint ofNode() {
    PortPlan port = PortPlan.of(config, vector, local, 0);
    return config.withoutServer()
        ? ofPeers(port)
        : vectors("channel", "answers", answers())
            .plus(decoding(codecs.answerBytes()))
            .plus(streams(1));
  }

  /** Validation and checkpoint take turns if the model is large. */
  private Footprint inBackground(String holder) {
    return vectors(holder, "version being validated or saved", PortPlan.large(vector) ? 1 : 2);
  }

  private int workers() {
    return local + remote;
  }

  /** Vectors in which pushes are combined before the outer step. */
  private int aggregates() {
    int masked = config.privacy().masked() ? workers() : 0;
    return masked + (config.synchronous() || !config.outer().mean() ? 1 : 0);
  }

  /**
   * What nobody covers is put aside during a step, at worst nearly all of the parameters and of the
   * outer optimizer. An asynchronous server also weighs the push in a vector of its own.
   */
  private int forPartialPushes(int outer) {
    return partial && !config.regions().enabled() ? 1 + outer + (config.synchronous() ? 0 : 1) : 0;
  }

  private int pushes(PortPlan port, int sending) {
    // Each worker has one push under way, and one of them may be repeated.
    return sending == 0 ? 0 : port.takesTurns() ? PortPlan.PUSHES_IN_TURN : sending + 1;
  }

  /** Versions before the newest that workers are still being sent, or train from. */
  private int versions(PortPlan port, int sending) {
    if (!PortPlan.builtIn(config) || config.staleness().compensation() != 0) {
      return workers() + 1;
    }
    if (codecs.answerBytes() > 0) {
      return 0; // They are counted with the codec.
    }
    if (config.synchronous()) {
      return 1; // All workers get the same one.
    }
    int here = port.handsOver() ? local : 0;
    // A push that is handed over needs no turn, and makes one more version old.
    int underWay = port.takesTurns() ? PortPlan.ANSWERS_IN_TURN + Math.min(1, here) : sending;
    // The server keeps the first answer until it knows whether the worker compresses.
    int first = sending > 0 && !config.exchange().codec().name().equals("none") ? 1 : 0;
    return Math.min(workers() - 1, here + Math.min(sending, underWay + first));
  }

  private int answersHere(PortPlan port) {
    return port.handsOver() && codecs.answerBytes() == 0 ? 0 : answers();
  }

  /** A worker keeps its answer for the round; a small one may have a repetition beside it. */
  private int answers() {
    return local == 0 || PortPlan.large(vector) ? local : local + 1;
  }

  private Footprint ofCodec() {
    long encoded = codecs.answerBytes();
    return encoded == 0
        ? Footprint.NONE
        : vectors("codec", "the parameters that each worker has", workers() + 1)
            .plus(Footprint.of("codec", "encoded answers", Place.HOST, (workers() + 1) * encoded));
  }

  /** Some codecs cannot decode in place. */
  private static Footprint decoding(long bytes) {
    return Footprint.of("codec", "tensor being decoded", Place.HOST, bytes);
  }

  private Footprint ofPeers(PortPlan port) {
    long neighbours = PortPlan.neighbours(config);
    return vectors("channel", "neighbours' messages", port.capacity())
        .plus(vectors("channel", "messages to neighbours", neighbours * local))
        .plus(streams(Math.max(remote, Math.min(config.workers().count() - local, neighbours))));
  }

  /** One stream each way for every other node. */
  Footprint streams(long nodes) {
    return Footprint.of("channel", "streams", Place.HOST, 2 * nodes * streamBytes);
  }

  private Footprint vectors(String holder, String purpose, long count) {
    return Footprint.of(holder, purpose, Place.HOST, count * vector);
  }
}
