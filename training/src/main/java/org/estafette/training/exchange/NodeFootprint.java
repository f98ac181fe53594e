package org.estafette.training.exchange;

import org.estafette.memory.Footprint;
import org.estafette.memory.Footprint.Place;
import org.estafette.memory.Precision;
import org.estafette.training.config.RunConfig;
import org.estafette.training.method.ConfiguredCodecs;
import org.estafette.training.method.ConfiguredMethods;

/**
 * Counts what the server and the port of a node hold at their peak, as long as no link is slow.
 *
 * <p>A server holds four vectors of a large model: the parameters, an incoming push, a version that
 * is being sent, and one that is being validated or saved. To keep it so, pushes come in one at a
 * time, and validations and checkpoints begin together or take turns. A single worker in the
 * server's JVM exchanges without copies, so two suffice. Only a coordinator without workers counts
 * the streams of remote members.
 *
 * @param streamBytes what this node pays for one stream
 * @param local workers of the node
 * @param remote workers at other nodes that this one serves
 */
public record NodeFootprint(Exchange.Setup setup, long streamBytes, int local, int remote) {
  /**
   * The memory of a server with one model.
   *
   * @param outer vectors of its outer optimizer
   * @param partial whether a push may cover only some of the parameters
   */
  public Footprint ofServer(int outer, boolean partial) {
    PortPlan port = port();
    return vectors("server", "parameters", 1)
        .plus(vectors("server", "outer optimizer", outer + aggregates()))
        .plus(vectors("server", "partial pushes", partial ? forPartialPushes(outer) : 0))
        .plus(vectors("server", "pushes", pushes(port)))
        .plus(vectors("server", "earlier versions in answers", versions(port)))
        .plus(inBackground("server"))
        .plus(vectors("checkpoint", "copy of the outer optimizer", outer))
        .plus(ofPort(port));
  }

  /** The memory of the pushes and answers of a server that gives each worker its own answer. */
  public Footprint ofOwnAnswers() {
    PortPlan port = port();
    return vectors("server", "pushes", pushes(port))
        .plus(vectors("server", "answers", setup.codecs().answerBytes() > 0 ? 0 : workers()))
        .plus(ofPort(port));
  }

  private PortPlan port() {
    return PortPlan.withServer(setup.plan(), setup.vectorBytes(), local, workers());
  }

  private Footprint ofPort(PortPlan port) {
    ConfiguredCodecs codecs = setup.codecs();
    int initial = remote > 0 && codecs.computesInitialAdapters() ? 1 : 0;
    return vectors("channel", "answers to the workers here", answersHere(port))
        .plus(ofCodec())
        .plus(vectors("codec", "initial adapters", initial))
        .plus(decoding(codecs.alwaysEncodes() ? codecs.pushMemory(false).push() : 0))
        .plus(streams(remote));
  }

  /** The number of workers whose pushes are copied through the channel. */
  private int sending(PortPlan port) {
    return port.handsOver() && !setup.codecs().alwaysEncodes() ? remote : workers();
  }

  /** The memory of a node that only has workers of a server. */
  Footprint ofWorkers() {
    return vectors("channel", "answers", answers())
        .plus(decoding(setup.codecs().answerBytes()))
        .plus(streams(1));
  }

  /** The number of vectors in the outer optimizer's state. */
  public int outerVectors() {
    return ConfiguredMethods.outer(setup.config(), 1, Precision.FLOAT32).vectors().size();
  }

  /** Validation and checkpoint take turns if the model is large. */
  Footprint inBackground(String holder) {
    return vectors(
        holder, "version being validated or saved", PortPlan.large(setup.vectorBytes()) ? 1 : 2);
  }

  private int workers() {
    return local + remote;
  }

  /** Vectors in which pushes are combined before the outer step. */
  public int aggregates() {
    RunConfig config = setup.config();
    int masked = setup.plan().masksPushes() ? workers() : 0;
    return masked + (config.synchronous() || !config.server().outer().mean() ? 1 : 0);
  }

  /**
   * A step saves the parameters that no push covers, and their optimizer state: at worst nearly
   * all. An asynchronous server also needs a vector for the weighted push.
   */
  private int forPartialPushes(int outer) {
    return 1 + outer + (setup.config().synchronous() ? 0 : 1);
  }

  private int pushes(PortPlan port) {
    int sending = sending(port);
    // Each worker has one push under way, and one of them may be repeated.
    return sending == 0 ? 0 : port.takesTurns() ? PortPlan.PUSHES_IN_TURN : sending + 1;
  }

  /** Versions before the newest that workers are still being sent, or train from. */
  private int versions(PortPlan port) {
    RunConfig config = setup.config();
    if (!PortPlan.builtIn(config) || config.server().staleness().compensation() != 0) {
      return workers() + 1;
    }
    if (setup.codecs().answerBytes() > 0) {
      return 0; // They are counted with the codec.
    }
    if (config.synchronous()) {
      return 1; // All workers get the same one.
    }
    int sending = sending(port);
    int here = port.handsOver() ? local : 0;
    // A push that is handed over does not wait for a turn, so one more old version can be in use.
    int underWay = port.takesTurns() ? PortPlan.ANSWERS_IN_TURN + Math.min(1, here) : sending;
    // The server keeps the first answer until it knows whether the worker compresses.
    int first = sending > 0 && !config.exchange().codec().name().equals("none") ? 1 : 0;
    return Math.min(workers() - 1, here + Math.min(sending, underWay + first));
  }

  private int answersHere(PortPlan port) {
    return port.handsOver() && setup.codecs().answerBytes() == 0 ? 0 : answers();
  }

  /** A worker keeps its answer during the round. A small model leaves room for a duplicate. */
  private int answers() {
    return local == 0 || PortPlan.large(setup.vectorBytes()) ? local : local + 1;
  }

  private Footprint ofCodec() {
    long encoded = setup.codecs().answerBytes();
    return encoded == 0
        ? Footprint.NONE
        : vectors("codec", "the parameters that each worker has", workers() + 1)
            .plus(Footprint.of("codec", "encoded answers", Place.HOST, (workers() + 1) * encoded));
  }

  /** Some codecs cannot decode in place. */
  private static Footprint decoding(long bytes) {
    return Footprint.of("codec", "tensor being decoded", Place.HOST, bytes);
  }

  /** One stream each way for every other node. */
  public Footprint streams(long nodes) {
    return Footprint.of("channel", "streams", Place.HOST, 2 * nodes * streamBytes);
  }

  /** That many vectors of the model's size. */
  public Footprint vectors(String holder, String purpose, long count) {
    return Footprint.of(holder, purpose, Place.HOST, count * setup.vectorBytes());
  }
}
