package org.estafette.algorithm.server.encoding;

import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import org.estafette.algorithm.Assignment;
import org.estafette.algorithm.Effects;
import org.estafette.algorithm.GlobalModel;
import org.estafette.algorithm.codec.EncodedVector;
import org.estafette.algorithm.codec.Encoding;
import org.estafette.algorithm.codec.FourBitProvider;
import org.estafette.algorithm.codec.FragmentsProvider;
import org.estafette.algorithm.codec.PushEncoder;
import org.estafette.algorithm.codec.Series;
import org.estafette.algorithm.server.InitialParameters;
import org.estafette.algorithm.server.Server;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Lease;
import org.estafette.memory.VectorPool;
import org.jspecify.annotations.Nullable;

/**
 * Encodes each answer as the difference from the parameters that its worker has.
 *
 * <p>The difference from the initial parameters travels in 4 bits. So does what a worker has missed
 * while it waited, unless it has waited for longer than {@code workers.timeout}; it is then
 * answered like a newcomer. With fragments, the workers of a round all send the same fragment, and
 * get that fragment back. Otherwise the workers would correct the same error again and again.
 *
 * <p>The server cannot keep a large model for each worker, so newcomers then share the {@link
 * SentModel} of the others. A common round's answer is encoded once for all of them, and a worker
 * that has missed answers gets them as a {@link Series}. A worker that waits, or whose rounds or
 * bits differ from the others', gets a copy of its own.
 */
final class AnswerEncoder {
  /**
   * A difference from the initial parameters, or from those before a wait, holds much of what the
   * run has learned. 4 bits keep about 99 % of its energy.
   */
  private static final Encoding LONG_GAP = new FourBitProvider().encoding();

  private static final Encoding SHORTEST = new FragmentsProvider().encoding();

  /** Up to this many models are kept if that spares a newcomer the download of a whole one. */
  private static final int FEW_MODELS = 4;

  /** A worker stops sharing a model after this many answers in a row at other times or bits. */
  static final int MOST_MISFITS = 8;

  private final Server server;
  private final Receivers receivers;
  private final Function<Encoding, Optional<PushEncoder>> encoders;
  private final @Nullable InitialParameters initial;

  /** Whether the model is so large that one fragment suffices to measure a newcomer's link. */
  private final boolean large;

  /** The models that have already advanced in the current event. */
  private final Set<SentModel> advanced = new HashSet<>();

  private @Nullable Supplier<Lease> vectors;
  private @Nullable PushEncoder ofLongGaps;

  AnswerEncoder(
      Server server,
      Receivers receivers,
      Function<Encoding, Optional<PushEncoder>> encoders,
      @Nullable InitialParameters initial,
      boolean large) {
    this.server = server;
    this.receivers = receivers;
    this.encoders = encoders;
    this.initial = initial;
    this.large = large;
  }

  /** Begins the answers of a new event, whose vectors are leased from these effects. */
  void begin(Effects effects) {
    vectors = effects::lease;
    advanced.clear();
  }

  Lease lease() {
    return Objects.requireNonNull(vectors).get();
  }

  /**
   * @param together whether other workers with the same parameters are answered at this moment
   */
  GlobalModel encode(Answer answer, boolean together, Route route) {
    GlobalModel model = answer.model();
    Receiver receiver = answer.receiver();
    Assignment next = model.assignment();
    int shard = next != null ? next.order().shard() : receiver.shard;
    boolean repeated = model.answers() == receiver.request;
    boolean fromInitial = receiver.hasInitial && (repeated || receiver.known == null);
    // After a lost answer or a change of shard, the worker's parameters are no usable base.
    boolean whole = repeated || !server.sameParameters(shard, receiver.shard);
    boolean woken =
        repeated
            && receiver.turn == Receiver.NO_ROUND
            && next != null
            && next.format() != null
            && server.sameParameters(shard, receiver.shard);
    SentModel known = whole && !woken ? null : receiver.known;
    receiver.shard = shard;
    long base = receiver.answer;
    receiver.answer = model.header().sequence();
    receiver.request = model.answers();
    // The header has the next round's number, but the answer belongs to the round before.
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
      GlobalModel direct = route.encode(answer, known, base, woken);
      encoder.round(turn, Double.NaN);
      sent = direct != null ? direct : difference(answer, encoder, base, together);
    }
    boolean rests = next == null && !route.staysToTheEnd(answer.to());
    if (receivers.isShared(receiver) && (rests || receiver.misfits >= MOST_MISFITS)) {
      receivers.fork(receiver);
    }
    return sent;
  }

  private GlobalModel difference(Answer answer, PushEncoder encoder, long base, boolean together) {
    Receiver receiver = answer.receiver();
    SentModel known = Objects.requireNonNull(receiver.known);
    boolean suits = together && receiver.encoder != null && receiver.encoder.isLike(encoder);
    receiver.misfits = suits ? 0 : receiver.misfits + 1;
    // A single late worker gets only the differences that the others have already received.
    boolean advances =
        receiver.position == known.position() || (together && !advanced.contains(known));
    return advances && !advance(answer, known, encoder)
        ? whole(answer)
        : since(receiver.position, base, answer, known);
  }

  /** An encoder for the encoding in which most of the model's workers push. */
  private @Nullable PushEncoder usualEncoder(SentModel model) {
    Map<PushEncoder, Integer> alike = new LinkedHashMap<>();
    for (Receiver holder : receivers.holdersOf(model)) {
      PushEncoder encoder = holder.encoder;
      if (encoder != null) {
        PushEncoder first =
            alike.keySet().stream().filter(encoder::isLike).findFirst().orElse(encoder);
        alike.merge(first, 1, Integer::sum);
      }
    }
    return alike.entrySet().stream()
        .max(Map.Entry.comparingByValue())
        .map(Map.Entry::getKey)
        .orElse(null);
  }

  /** Encodes the answer to a worker that has no earlier answer as a base. */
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
    // An untrained model has no difference to send, so the shortest encoding is enough.
    boolean untrained = large && answer.model().header().version() == 0;
    PushEncoder encoder =
        !fromInitial ? null : untrained ? encoders.apply(SHORTEST).orElse(null) : forLongGaps();
    Float32Vector start = encoder == null || initial == null ? null : initial.values().orElse(null);
    if (encoder == null || start == null) {
      return whole(answer);
    }
    SentModel own = new SentModel(VectorPool.adopt("initial parameters", start), true);
    receivers.setKnown(receiver, own);
    return advance(answer, own, encoder)
        ? since(0, InitialParameters.BASE, answer, own)
        : whole(answer);
  }

  /** The models that a newcomer may share instead of getting its own, the most used first. */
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
                        && server.sameParameters(holder.shard, newcomer.shard)))
        // Any other model may belong to a worker on a fast link, and would never advance.
        .filter(model ->
            model.reachesInitial()
                || usualEncoder(model) != null
                || model.is(answer.model().parameters()))
        .sorted(Comparator.comparingInt(model -> -receivers.holdersOf(model).size()))
        .toList();
  }

  boolean advance(Answer answer, SentModel known, PushEncoder encoder) {
    advanced.add(known);
    Float32Vector x = (Float32Vector) answer.model().parameters().vector();
    if (known.advance(x, encoder, answer.to(), answer.model().header(), this::lease)) {
      return true;
    }
    List.copyOf(receivers.holdersOf(known)).forEach(holder -> receivers.setKnown(holder, null));
    return false;
  }

  /** Answers with the differences since that position, or with whole parameters if shorter. */
  GlobalModel since(long position, long base, Answer answer, SentModel known) {
    if (!known.canSend(position)) {
      return whole(answer);
    }
    Lease parameters =
        new EncodedVector(known.parameters().retain(), known.payload(position, base, this::lease));
    receivers.setKnown(answer.receiver(), known);
    return answer.with(parameters);
  }

  GlobalModel whole(Answer answer) {
    receivers.setKnown(
        answer.receiver(), new SentModel(answer.model().parameters().retain(), false));
    return answer.model();
  }

  @Nullable PushEncoder forLongGaps() {
    if (ofLongGaps == null) {
      ofLongGaps = encoders.apply(LONG_GAP).orElse(null);
    }
    return ofLongGaps;
  }
}
