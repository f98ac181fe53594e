package org.estafette.algorithm.server.encoding;

import static org.estafette.algorithm.scheduler.Constants.MANY_PARAMETERS;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.Function;
import org.estafette.algorithm.Assignment;
import org.estafette.algorithm.Effects;
import org.estafette.algorithm.Event;
import org.estafette.algorithm.ForwardingEffects;
import org.estafette.algorithm.GlobalModel;
import org.estafette.algorithm.MergedPush;
import org.estafette.algorithm.Message;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.PseudoGradient;
import org.estafette.algorithm.Pull;
import org.estafette.algorithm.codec.EncodedVector;
import org.estafette.algorithm.codec.Encoding;
import org.estafette.algorithm.codec.FourBitProvider;
import org.estafette.algorithm.codec.FragmentsProvider;
import org.estafette.algorithm.codec.PushEncoder;
import org.estafette.algorithm.codec.Series;
import org.estafette.algorithm.server.ForwardingServer;
import org.estafette.algorithm.server.HeldBack;
import org.estafette.algorithm.server.InitialParameters;
import org.estafette.algorithm.server.Release;
import org.estafette.algorithm.server.Server;
import org.estafette.algorithm.server.ServerSchedule;
import org.estafette.algorithm.server.ServerState;
import org.estafette.algorithm.server.WorkerRecord;
import org.estafette.algorithm.server.direct.DirectRounds;
import org.estafette.algorithm.server.direct.DirectWire;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Lease;
import org.estafette.memory.PackedVector;
import org.estafette.memory.VectorPool;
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
 * <p>The difference from the initial parameters travels in 4 bits. So does what a worker has missed
 * while it waited, unless it has waited for longer than {@code workers.timeout}; it is then
 * answered like a newcomer. With fragments, the workers of a round all send the same fragment, and
 * get that fragment back. Otherwise they would correct the same error again and again.
 *
 * <p>The server cannot keep a large model for each worker, so newcomers then share the {@link
 * SentModel} of the others. A common round's answer is encoded once for all of them, and one that
 * has missed some gets them as a {@link Series}. A worker that waits, or that keeps to other rounds
 * or bits than the others, goes on with a copy.
 *
 * <p>Workers that can {@linkplain GroupAnswers exchange directly} share theirs however small it is.
 * One that has others gets the difference in 4 bits, and then counts as having the same. The tenth
 * that this leaves out is that of a few rounds, and only moves the point at which that worker takes
 * its gradients.
 */
public final class EncodingServer extends ForwardingServer {
  private static final String KNOWN = "known-";
  private static final String HAS_INITIAL = "@initial";
  private static final String TURN = "turn-";

  /**
   * A difference from the initial parameters, or from those before a wait, holds much of what the
   * run has learned. 4 bits keep about 99 % of its energy.
   */
  private static final Encoding LONG_GAP = new FourBitProvider().encoding();

  private static final Encoding SHORTEST = new FragmentsProvider().encoding();

  /** Newcomers share the parameters of others once all of these would take more. */
  private static final long MOST_KNOWN_BYTES = 640L << 20;

  /** Up to so many sets of parameters are kept rather than send a newcomer a whole model. */
  private static final int FEW_MODELS = 4;

  /** After so many answers in a row that did not suit a worker, it stops sharing. */
  private static final int MOST_MISFITS = 8;

  private final Function<Encoding, Optional<PushEncoder>> encoders;

  private final @Nullable InitialParameters initial;
  private final Receivers receivers;
  private final @Nullable GroupAnswers group;

  /** Whether a fragment is long enough for a newcomer to measure its link by. */
  private final boolean large;

  private @Nullable PushEncoder ofLongGaps;

  /** The time of the latest event. */
  private double latest;

  /**
   * Wraps a server.
   *
   * @param encoders creates the encoder of answers for one worker whose pushes arrive in that
   *     encoding; empty if answers cannot be encoded like this
   */
  public EncodingServer(Server server, Function<Encoding, Optional<PushEncoder>> encoders) {
    this(server, encoders, null, MOST_KNOWN_BYTES, false, null);
  }

  /**
   * The same for a model of a known size.
   *
   * @param initial null if the workers cannot compute the initial parameters
   * @param parameters of the model, or of the one that a simulation stands for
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
    this.group = direct == null ? null : new GroupAnswers(direct, server, receivers);
    this.large = large;
    this.encoders = encoders;
    this.initial = initial;
  }

  @Override
  public void on(Event event, Effects effects) {
    EncodingEffects encoding = new EncodingEffects(effects, event.at());
    latest = event.at();
    long rounds = ServerSchedule.roundsBegun(this);
    Event passed = group != null && group.takes(event, effects) ? null : outlined(event);
    if (passed != null) {
      record(passed);
      super.on(passed, encoding);
    }
    encoding.sendShared(ServerSchedule.roundsBegun(this) != rounds);
    while (group != null && group.rounds.takeSettled()) {
      EncodingEffects further = new EncodingEffects(effects, event.at());
      new HeldBack(this).review(event.at(), further);
      further.sendShared(false);
    }
  }

  /** The event with outlines in place of heads; null if nothing is left of it. */
  private @Nullable Event outlined(Event event) {
    List<PseudoGradient> pushes =
        switch (event) {
          case Event.Received(PseudoGradient push, double _) -> List.of(push);
          case Event.Received(MergedPush merged, double _) -> merged.members();
          default -> List.of();
        };
    if (group == null || pushes.isEmpty()) {
      return event;
    }
    DirectRounds direct = group.rounds;
    List<PseudoGradient> sound =
        pushes.stream().map(direct::pushed).filter(Objects::nonNull).toList();
    return sound.isEmpty()
        ? null
        : new Event.Received(
            sound.size() == 1 ? sound.getFirst() : new MergedPush(sound), event.at());
  }

  private void record(Event event) {
    switch (event) {
      case Event.Started e when group != null -> group.rounds.started(e.view().generation());
      case Event.Received(Pull pull, double at) -> {
        receivers.forget(pull.header().sender());
        Pull.Offer offer = pull.offer();
        if (offer != null) {
          Receiver receiver = new Receiver();
          receiver.hasInitial = initial != null && initial.areIn(offer);
          receiver.shares = offer.readsSeries();
          receiver.direct = group != null && group.rounds.pulled(pull);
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
        if (group != null) {
          group.rounds.retain(e.view().live());
        }
      }
      default -> {}
    }
  }

  /** Whether a direct exchange is under way, whose pushes count but are not in the model yet. */
  public boolean isExchanging() {
    return group != null && group.rounds.isRunning();
  }

  /** The share of a push and an answer that an exchange puts on the worker's line. */
  public double load(PeerId worker) {
    return group == null ? 1 : group.rounds.load(worker);
  }

  /** What the user should be told of the direct exchange, since the last call. */
  public List<String> takeNotes() {
    return group == null ? List.of() : group.rounds.takeNotes();
  }

  @Override
  public boolean atRest() {
    return super.atRest() && !isExchanging();
  }

  @Override
  public boolean finished() {
    return super.finished() && (group == null || !group.isBusy());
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
    receiver.direct = group != null && group.rounds.hasOffered(worker);
    receiver.hasInitial &= initial != null && initial.lasts();
    receiver.turn = Math.max(receiver.turn, Receiver.OWN_TURN);
    if (receiver.encoder == null || !receiver.encoder.encoding().equals(encoding)) {
      receiver.encoder = encoders.apply(encoding).orElse(null);
    }
    if (receiver.encoder == null) {
      receivers.forget(worker); // The worker keeps no answer to such a push either.
    }
  }

  private final class EncodingEffects extends ForwardingEffects {
    /** Those for shared models, which wait for the event's end to show who is answered together. */
    private final List<Answer> shared = new ArrayList<>();

    /** The models that have moved to the parameters of these answers. */
    private final Set<SentModel> advanced = new HashSet<>();

    private final Effects driver;
    private final double now;

    EncodingEffects(Effects driver, double now) {
      super(driver);
      this.driver = driver;
      this.now = now;
    }

    @Override
    public void send(PeerId to, Message message) {
      Receiver receiver = receivers.byWorker.get(to);
      if (receiver == null
          || !(message instanceof GlobalModel model)
          || !(model.parameters().vector() instanceof Float32Vector)) {
        beforeAnswer(to);
        super.send(to, message);
      } else if (receivers.isShared(receiver) || (receiver.direct && receiver.known != null)) {
        shared.add(new Answer(to, receiver, model));
      } else {
        deliver(new Answer(to, receiver, model), false);
      }
    }

    /**
     * @param endsRound whether the server has ended a round in this event
     */
    void sendShared(boolean endsRound) {
      if (group != null) {
        if (endsRound) {
          group.review(now);
        }
        group.regroup(now, driver);
        shared.removeIf(answer -> group.holds(answer, endsRound));
        shared.replaceAll(group::between);
      }
      List<@Nullable SentModel> models = new ArrayList<>();
      shared.forEach(answer -> models.add(answer.receiver().known));
      for (Answer answer : shared) {
        deliver(answer, Collections.frequency(models, answer.receiver().known) > 1);
      }
      if (group != null) {
        group.advance(now, driver, answer -> deliver(answer, true));
      }
    }

    private void deliver(Answer answer, boolean together) {
      GlobalModel encoded = encoded(answer, together);
      if (group != null && answer.receiver().direct) {
        if (!DirectWire.carries(encoded)) {
          group.rounds.fetches(answer.to());
        }
        group.regroup(now, driver); // Its next push depends on the parameters that it has now.
      }
      beforeAnswer(answer.to());
      super.send(answer.to(), encoded);
    }

    private void beforeAnswer(PeerId to) {
      if (group != null) {
        group.rounds.beforeAnswer(to, driver);
      }
    }

    /**
     * @param together whether others with the same parameters are answered at this moment
     */
    private GlobalModel encoded(Answer answer, boolean together) {
      GlobalModel model = answer.model();
      Receiver receiver = answer.receiver();
      Assignment next = model.assignment();
      int shard = next != null ? next.order().shard() : receiver.shard;
      boolean repeated = model.answers() == receiver.request;
      boolean fromInitial = receiver.hasInitial && (repeated || receiver.known == null);
      // The difference from other parameters would be too large to compress.
      boolean whole = repeated || !sameParameters(shard, receiver.shard);
      boolean woken =
          repeated
              && receiver.turn == Receiver.NO_ROUND
              && next != null
              && next.format() != null
              && sameParameters(shard, receiver.shard);
      SentModel known = whole && !woken ? null : receiver.known;
      receiver.shard = shard;
      long base = receiver.answer;
      receiver.answer = model.header().sequence();
      receiver.request = model.answers();
      // The header carries the next round's number, and this answers the round before.
      long turn = receiver.turn < 0 ? model.header().round() - 1 : receiver.turn;
      receiver.turn =
          next == null
              ? Receiver.NO_ROUND
              : next.format() == null ? Receiver.OWN_TURN : next.format().turn();
      PushEncoder encoder =
          woken
              ? forLongGaps()
              : known == null || receiver.encoder == null ? null : usualEncoder(known);
      GlobalModel sent;
      if (known == null || encoder == null) {
        sent = first(answer, fromInitial);
      } else {
        GlobalModel direct = group == null ? null : forGroup(group, answer, known, base, woken);
        encoder.round(turn, Double.NaN);
        sent = direct != null ? direct : difference(answer, encoder, base, together);
      }
      boolean rests = next == null && (group == null || !group.staysToTheEnd(answer.to()));
      if (receivers.isShared(receiver) && (rests || receiver.misfits >= MOST_MISFITS)) {
        receivers.fork(receiver);
      }
      return sent;
    }

    private GlobalModel difference(
        Answer answer, PushEncoder encoder, long base, boolean together) {
      Receiver receiver = answer.receiver();
      SentModel known = Objects.requireNonNull(receiver.known);
      boolean suits =
          together
              && receiver.encoder != null
              && receiver.encoder.encoding().equals(encoder.encoding());
      receiver.misfits = suits ? 0 : receiver.misfits + 1;
      // A worker that is late on its own makes do with what the others have got.
      boolean advances =
          receiver.position == known.position() || (together && !advanced.contains(known));
      return advances && !advance(answer, known, encoder)
          ? whole(answer)
          : since(receiver.position, base, answer, known);
    }

    /**
     * The answer to a worker that has the group's parameters, or is to get them; otherwise null.
     */
    private @Nullable GlobalModel forGroup(
        GroupAnswers group, Answer answer, SentModel known, long base, boolean woken) {
      Receiver receiver = answer.receiver();
      long missed = known.position() - receiver.position;
      boolean member = group.rounds.isMember(answer.to());
      if (group.owns(known) && (member || missed > 0)) {
        Lease names = group.rounds.naming(answer.to(), missed, base);
        List<PackedVector> lacking =
            names == null ? group.rounds.leaveBehind(answer.to(), missed, now) : List.of();
        if (!lacking.isEmpty()) {
          // All that it has missed would take as long to send as it took to miss, so it goes on
          // from where it is.
          receivers.setKnown(receiver, known.before(lacking, this::lease));
          return null;
        }
        GlobalModel sent =
            names == null ? since(receiver.position, base, answer, known) : answer.with(names);
        if (names != null) {
          receivers.setKnown(receiver, known);
        }
        receiver.misfits = member ? 0 : MOST_MISFITS;
        return sent;
      }
      SentModel common = woken || missed > 0 ? null : group.toJoin(answer, now);
      PushEncoder encoder = common == null ? null : forLongGaps();
      if (common == null || encoder == null) {
        if (group.owns(known)) {
          receivers.fork(receiver);
        }
        return null;
      }
      SentModel own = receivers.isShared(receiver) ? receivers.fork(receiver) : known;
      Answer joining = new Answer(answer.to(), receiver, answer.with(common.parameters().retain()));
      GlobalModel sent =
          advance(joining, own, encoder)
              ? since(receiver.position, base, joining, own)
              : whole(joining);
      receivers.setKnown(receiver, common);
      receiver.misfits = 0;
      return sent;
    }

    /** For the encoding in which most of the model's workers push. */
    private @Nullable PushEncoder usualEncoder(SentModel model) {
      Map<Encoding, List<PushEncoder>> alike = new LinkedHashMap<>();
      for (Receiver holder : receivers.holdersOf(model)) {
        if (holder.encoder != null) {
          alike
              .computeIfAbsent(holder.encoder.encoding(), _ -> new ArrayList<>())
              .add(holder.encoder);
        }
      }
      return alike.values().stream()
          .max(Comparator.comparingInt(List::size))
          .map(List::getFirst)
          .orElse(null);
    }

    /** The answer to a worker that has none to build on. */
    private GlobalModel first(Answer answer, boolean fromInitial) {
      Receiver receiver = answer.receiver();
      receivers.setKnown(receiver, null);
      receiver.misfits = 0;
      List<SentModel> open = toShare(answer);
      for (SentModel model : open) {
        if (fromInitial && model.reachesInitial() && model.canSend(0)) {
          return since(0, InitialParameters.BASE, answer, model);
        }
      }
      if (open.size() >= (fromInitial ? FEW_MODELS : 1)) {
        receivers.setKnown(receiver, open.getFirst());
        return answer.with(open.getFirst().parameters().retain());
      }
      // Before the first push there is no difference to send.
      boolean untrained = large && answer.model().header().version() == 0;
      PushEncoder encoder =
          !fromInitial ? null : untrained ? encoders.apply(SHORTEST).orElse(null) : forLongGaps();
      Float32Vector start =
          encoder == null || initial == null ? null : initial.values().orElse(null);
      if (encoder == null || start == null) {
        return whole(answer);
      }
      SentModel own = new SentModel(VectorPool.adopt("initial parameters", start), true);
      receivers.setKnown(receiver, own);
      return advance(answer, own, encoder)
          ? since(0, InitialParameters.BASE, answer, own)
          : whole(answer);
    }

    /** The models that a newcomer should share rather than have its own, the most used first. */
    private List<SentModel> toShare(Answer answer) {
      Receiver newcomer = answer.receiver();
      if (!newcomer.shares
          || newcomer.turn == Receiver.NO_ROUND
          || !(newcomer.direct || receivers.isFull(answer.model().parameters().vector()))) {
        return List.of();
      }
      return receivers.models().stream()
          .filter(model ->
              receivers.holdersOf(model).stream()
                  .allMatch(holder ->
                      holder.shares
                          && (holder.direct || receivers.isFull(model.parameters().vector()))
                          && holder.turn != Receiver.NO_ROUND
                          && sameParameters(holder.shard, newcomer.shard)))
          // Others may be those of a worker on a fast link, which nobody will bring up to date.
          .filter(model ->
              model.reachesInitial()
                  || usualEncoder(model) != null
                  || model.is(answer.model().parameters()))
          .sorted(Comparator.comparingInt(model -> -receivers.holdersOf(model).size()))
          .toList();
    }

    private boolean advance(Answer answer, SentModel known, PushEncoder encoder) {
      advanced.add(known);
      Float32Vector x = (Float32Vector) answer.model().parameters().vector();
      if (known.advance(x, encoder, answer.to(), answer.model().header(), this::lease)) {
        return true;
      }
      List.copyOf(receivers.holdersOf(known)).forEach(holder -> receivers.setKnown(holder, null));
      return false;
    }

    /** The differences that the worker lacks, unless whole parameters are shorter. */
    private GlobalModel since(long position, long base, Answer answer, SentModel known) {
      if (!known.canSend(position)) {
        return whole(answer);
      }
      Lease parameters =
          new EncodedVector(
              known.parameters().retain(), known.payload(position, base, this::lease));
      receivers.setKnown(answer.receiver(), known);
      return answer.with(parameters);
    }

    private GlobalModel whole(Answer answer) {
      receivers.setKnown(
          answer.receiver(), new SentModel(answer.model().parameters().retain(), false));
      return answer.model();
    }

    private @Nullable PushEncoder forLongGaps() {
      if (ofLongGaps == null) {
        ofLongGaps = encoders.apply(LONG_GAP).orElse(null);
      }
      return ofLongGaps;
    }
  }

  /**
   * Includes each worker's last parameters, so that a resumed server encodes the same differences.
   */
  @Override
  public ServerState exactState() {
    ServerState state = super.exactState();
    SequencedMap<String, FlatVector> vectors = new LinkedHashMap<>(state.vectors());
    receivers.byWorker.forEach((worker, r) -> {
      if (r.known != null && r.position == r.known.position()) {
        Object encoding = r.encoder == null ? "" : r.encoder.encoding();
        String offered =
            (r.hasInitial ? HAS_INITIAL : "")
                + (r.turn == Receiver.OWN_TURN ? "" : "@" + TURN + r.turn);
        vectors.put(
            KNOWN + worker.slot() + "@" + r.answer + "@" + r.request + "@" + encoding + offered,
            r.known.parameters().vector());
      }
    });
    return state.with(vectors);
  }

  @Override
  public void restore(ServerState state) {
    SequencedMap<String, FlatVector> others = new LinkedHashMap<>(state.vectors());
    state
        .vectors()
        .forEach((name, vector) -> {
          if (name.startsWith(KNOWN)) {
            others.remove(name);
            restore(name.substring(KNOWN.length()).split("@", -1), vector);
          }
        });
    super.restore(state.with(others));
    for (WorkerRecord worker : state.workers()) {
      Receiver receiver = receivers.byWorker.get(PeerId.worker(worker.slot()));
      if (receiver != null) {
        receiver.shard = worker.busyShard();
      }
    }
  }

  private void restore(String[] name, FlatVector vector) {
    Receiver receiver = new Receiver();
    receiver.answer = Long.parseLong(name[1]);
    receiver.request = Long.parseLong(name[2]);
    receiver.encoder = Encoding.parse(name[3]).flatMap(encoders).orElse(null);
    for (String more : List.of(name).subList(4, name.length)) {
      if (more.startsWith(TURN)) {
        receiver.turn = Long.parseLong(more.substring(TURN.length()));
      } else {
        receiver.hasInitial = true;
      }
    }
    FlatVector copy = vector.precision().zeros(vector.length());
    copy.copyFrom(vector);
    receivers.setKnown(receiver, new SentModel(Lease.unpooled(copy), false));
    receivers.byWorker.put(PeerId.worker(Integer.parseInt(name[0])), receiver);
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
    if (group != null) {
      group.rounds.close();
    }
    super.close();
  }
}
