package org.estafette.algorithm.server.encoding;

import static org.estafette.algorithm.scheduler.Constants.MANY_PARAMETERS;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.estafette.algorithm.Effects;
import org.estafette.algorithm.Event;
import org.estafette.algorithm.ForwardingEffects;
import org.estafette.algorithm.GlobalModel;
import org.estafette.algorithm.Level;
import org.estafette.algorithm.MergedPush;
import org.estafette.algorithm.Message;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.PseudoGradient;
import org.estafette.algorithm.Pull;
import org.estafette.algorithm.codec.EncodedVector;
import org.estafette.algorithm.codec.Encoding;
import org.estafette.algorithm.codec.PushEncoder;
import org.estafette.algorithm.server.ForwardingServer;
import org.estafette.algorithm.server.HeldBack;
import org.estafette.algorithm.server.InitialParameters;
import org.estafette.algorithm.server.Release;
import org.estafette.algorithm.server.Server;
import org.estafette.algorithm.server.ServerSchedule;
import org.estafette.algorithm.server.ServerState;
import org.estafette.algorithm.server.direct.DirectRounds;
import org.estafette.memory.Float32Vector;
import org.jspecify.annotations.Nullable;

/**
 * Wraps any server and encodes its answers as the workers encode their pushes: each worker receives
 * the difference between the current parameters and those of its previous answer. What the codec
 * loses in one difference is included in the next.
 *
 * <p>A worker that pulls or repeats a message may have missed an answer, so it receives whole
 * parameters, as do workers whose pushes are not encoded. The record of what each worker has is not
 * part of the server's {@linkplain #state state}: a new server begins with whole parameters. A
 * worker that has offered the {@link InitialParameters} gets the difference from these instead, in
 * answer to that pull and to repeated messages.
 *
 * <p>This class follows the events. An {@link AnswerEncoder} encodes the answers, and a {@link
 * Route} decides how the tensors travel.
 */
public final class EncodingServer extends ForwardingServer {
  /** Newcomers share other workers' parameters once the kept copies would exceed this size. */
  private static final long MOST_KNOWN_BYTES = 640L << 20;

  private final Function<Encoding, Optional<PushEncoder>> encoders;

  private final @Nullable InitialParameters initial;
  private final Receivers receivers;
  private final AnswerEncoder answers;
  private final Route route;
  private boolean toldOfLongRounds;
  private double latest;

  /**
   * @param encoders creates the encoder of answers for one worker whose pushes arrive in that
   *     encoding; empty if answers cannot be encoded like this
   */
  public EncodingServer(Server server, Function<Encoding, Optional<PushEncoder>> encoders) {
    this(server, encoders, null, MOST_KNOWN_BYTES, false, null);
  }

  /**
   * Wraps a server whose model has a known size.
   *
   * @param initial null if the workers cannot compute the initial parameters
   * @param parameters the size of the model, or of the one that a simulation stands for
   * @param direct null unless workers may exchange directly, which needs a server that only adds up
   *     pushes
   */
  public EncodingServer(
      Server server,
      Function<Encoding, Optional<PushEncoder>> encoders,
      @Nullable InitialParameters initial,
      long parameters,
      @Nullable DirectRounds direct) {
    this(server, encoders, initial, MOST_KNOWN_BYTES, parameters >= MANY_PARAMETERS, direct);
  }

  EncodingServer(
      Server server,
      Function<Encoding, Optional<PushEncoder>> encoders,
      @Nullable InitialParameters initial,
      long mostKnownBytes,
      boolean large,
      @Nullable DirectRounds direct) {
    super(server);
    this.receivers = new Receivers(mostKnownBytes);
    this.answers = new AnswerEncoder(server, receivers, encoders, initial, large);
    this.route =
        direct == null ? new Route() {} : new DirectRoute(direct, server, receivers, answers);
    this.encoders = encoders;
    this.initial = initial;
  }

  @Override
  public void on(Event event, Effects effects) {
    EncodingEffects encoding = new EncodingEffects(effects, event.at());
    latest = event.at();
    long rounds = ServerSchedule.roundsBegun(this);
    Event passed = route.forServer(event, effects);
    if (passed != null) {
      record(passed);
      super.on(passed, encoding);
    }
    encoding.sendShared(ServerSchedule.roundsBegun(this) != rounds);
    while (route.takeSettled()) {
      EncodingEffects further = new EncodingEffects(effects, event.at());
      new HeldBack(this).review(event.at(), further);
      further.sendShared(false);
    }
  }

  private void record(Event event) {
    switch (event) {
      case Event.Received(Pull pull, double at) -> {
        receivers.forget(pull.header().sender());
        Pull.Offer offer = pull.offer();
        if (offer != null) {
          Receiver receiver = new Receiver();
          receiver.hasInitial = initial != null && initial.areIn(offer);
          receiver.shares = offer.readsSeries();
          receiver.direct = route.pulled(pull);
          receivers.byWorker.put(pull.header().sender(), receiver);
        }
      }
      case Event.Received(PseudoGradient push, double at) -> pushed(push);
      case Event.Received(MergedPush merged, double at) -> merged.members().forEach(this::pushed);
      case Event.PeersChanged e -> {
        receivers.byWorker.keySet().stream()
            .filter(worker -> !e.view().live().contains(worker))
            .toList()
            .forEach(receivers::forget);
        route.retain(e.view().live());
      }
      default -> {}
    }
  }

  /** Whether a direct exchange is under way, whose pushes count but are not in the model yet. */
  public boolean isExchanging() {
    return route.isExchanging();
  }

  /** The share of a push and an answer that an exchange puts on the worker's link. */
  public double load(PeerId worker) {
    return route.load(worker);
  }

  /** Returns the messages for the user about the exchanges since the last call. */
  public List<String> takeNotes() {
    List<String> notes = new ArrayList<>(route.takeNotes());
    if (!toldOfLongRounds && ServerSchedule.fragments(this) > 1) {
      toldOfLongRounds = true;
      notes.add(
          "the run takes long rounds: fragments of the model travel in turn, and the shared model"
              + " has momentum");
    }
    return notes;
  }

  @Override
  public boolean atRest() {
    return super.atRest() && !isExchanging();
  }

  @Override
  public boolean finished() {
    return super.finished() && !route.isBusy();
  }

  /** Nothing is kept for a worker whose pushes are not encoded, for example on a fast link. */
  private void pushed(PseudoGradient push) {
    PeerId worker = push.header().sender();
    Encoding encoding = EncodedVector.encoding(push.delta());
    if (encoding == null) {
      receivers.forget(worker);
      return;
    }
    Receiver receiver = receivers.byWorker.computeIfAbsent(worker, w -> new Receiver());
    receiver.direct = route.hasOffered(worker);
    receiver.hasInitial &= initial != null && initial.lasts();
    receiver.turn = Math.max(receiver.turn, Receiver.OWN_TURN);
    if (receiver.encoder == null || !receiver.encoder.encoding().equals(encoding)) {
      receiver.encoder = encoders.apply(encoding).orElse(null);
    }
    Level level = EncodedVector.level(push.delta());
    if (receiver.encoder == null) {
      receivers.forget(worker); // The worker keeps no answer to such a push either.
    } else if (level != null
        && receiver.encoder.fragments() != null
        && !level.equals(receiver.encoder.fragments())) {
      receiver.encoder = receiver.encoder.withFragments(level);
    }
  }

  /** Collects the answers to workers that share parameters, so that each is encoded only once. */
  private final class EncodingEffects extends ForwardingEffects {
    private final List<Answer> shared = new ArrayList<>();
    private final Effects driver;
    private final double now;

    EncodingEffects(Effects driver, double now) {
      super(driver);
      this.driver = driver;
      this.now = now;
      answers.begin(driver);
    }

    @Override
    public void send(PeerId to, Message message) {
      Receiver receiver = receivers.byWorker.get(to);
      if (receiver == null
          || !(message instanceof GlobalModel model)
          || !(model.parameters().vector() instanceof Float32Vector)) {
        route.beforeAnswer(to, driver);
        super.send(to, message);
      } else if (receivers.isShared(receiver)
          || ((receiver.direct || route.awaitsSums(to)) && receiver.known != null)) {
        shared.add(new Answer(to, receiver, model));
      } else {
        deliver(new Answer(to, receiver, model), false);
      }
    }

    /**
     * @param endsRound whether the server has ended a round in this event
     */
    void sendShared(boolean endsRound) {
      List<Answer> due = route.due(shared, endsRound, now, driver);
      List<@Nullable SentModel> models = new ArrayList<>();
      due.forEach(answer -> models.add(answer.receiver().known));
      for (Answer answer : due) {
        deliver(answer, Collections.frequency(models, answer.receiver().known) > 1);
      }
      route.advance(now, driver, answer -> deliver(answer, true));
    }

    private void deliver(Answer answer, boolean together) {
      GlobalModel encoded = answers.encode(answer, together, route);
      route.sends(answer, encoded, now, driver);
      route.beforeAnswer(answer.to(), driver);
      super.send(answer.to(), encoded);
    }
  }

  @Override
  public ServerState exactState() {
    return new SavedReceivers(receivers, encoders).addTo(super.exactState());
  }

  @Override
  public void restore(ServerState state) {
    super.restore(new SavedReceivers(receivers, encoders).takeFrom(state));
  }

  @Override
  public Release release(PeerId worker, String by, Effects effects) {
    EncodingEffects encoding = new EncodingEffects(effects, latest);
    Release result = super.release(worker, by, encoding);
    encoding.sendShared(false);
    return result;
  }

  @Override
  public void close() {
    List.copyOf(receivers.byWorker.keySet()).forEach(receivers::forget);
    route.close();
    super.close();
  }
}
