package org.estafette.algorithm.server.encoding;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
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
import org.estafette.algorithm.codec.PushEncoder;
import org.estafette.algorithm.codec.Series;
import org.estafette.algorithm.server.ForwardingServer;
import org.estafette.algorithm.server.InitialParameters;
import org.estafette.algorithm.server.Release;
import org.estafette.algorithm.server.Server;
import org.estafette.algorithm.server.ServerState;
import org.estafette.algorithm.server.WorkerRecord;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Lease;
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
 */
public final class EncodingServer extends ForwardingServer {
  private static final String KNOWN = "known-";
  private static final String HAS_INITIAL = "@initial";
  private static final String TURN = "turn-";

  /** The number of the worker's round is its turn. */
  private static final long OWN_TURN = -1;

  /** Its latest answer had no round, and it has sent nothing since. */
  private static final long NO_ROUND = -2;

  /**
   * A difference from the initial parameters, or from those before a wait, holds much of what the
   * run has learned. 4 bits keep about 99 % of its energy.
   */
  private static final Encoding LONG_GAP = new FourBitProvider().encoding();

  /** Newcomers share the parameters of others once all of these would take more. */
  private static final long MOST_KNOWN_BYTES = 640L << 20;

  /** Up to so many sets of parameters are kept rather than send a newcomer a whole model. */
  private static final int FEW_MODELS = 4;

  /** After so many answers in a row that did not suit a worker, it stops sharing. */
  private static final int MOST_MISFITS = 8;

  private final Function<Encoding, Optional<PushEncoder>> encoders;

  private final @Nullable InitialParameters initial;
  private final long mostKnownBytes;
  private final Map<PeerId, Receiver> receivers = new HashMap<>();
  private final Map<SentModel, List<Receiver>> holders = new LinkedHashMap<>();
  private @Nullable PushEncoder ofLongGaps;

  /** A worker that can receive differences. */
  private static final class Receiver {
    /** Encodes its answers; null until a push arrives whose encoding suits answers. */
    private @Nullable PushEncoder encoder;

    /** Null if it is not recorded which parameters it has. */
    private @Nullable SentModel known;

    /** Its position in those once the latest answer has arrived. */
    private long position;

    /** Whether it may share them. */
    private boolean shares;

    /** Its latest answers in a row that it got alone, or in other bits than it sends. */
    private int misfits;

    /** Sequence number of the latest answer. */
    private long answer;

    /** Sequence number of the message that it answers. */
    private long request;

    /** The shard of the latest answer that had a round. */
    private int shard;

    /** The turn that its next push takes, {@link #OWN_TURN} or {@link #NO_ROUND}. */
    private long turn = OWN_TURN;

    /** Whether it has offered the initial parameters. */
    private boolean hasInitial;
  }

  /** An answer that is yet to be encoded. */
  private record Answer(PeerId to, Receiver receiver, GlobalModel model) {}

  /**
   * Wraps a server.
   *
   * @param encoders creates the encoder of answers for one worker whose pushes arrive in that
   *     encoding; empty if answers cannot be encoded like this
   */
  public EncodingServer(Server server, Function<Encoding, Optional<PushEncoder>> encoders) {
    this(server, encoders, null);
  }

  /**
   * Wraps the server of a run whose workers can compute its initial parameters.
   *
   * @param initial null if they cannot
   */
  public EncodingServer(
      Server server,
      Function<Encoding, Optional<PushEncoder>> encoders,
      @Nullable InitialParameters initial) {
    this(server, encoders, initial, MOST_KNOWN_BYTES);
  }

  EncodingServer(
      Server server,
      Function<Encoding, Optional<PushEncoder>> encoders,
      @Nullable InitialParameters initial,
      long mostKnownBytes) {
    super(server);
    this.mostKnownBytes = mostKnownBytes;
    this.encoders = encoders;
    this.initial = initial;
  }

  @Override
  public void on(Event event, Effects effects) {
    switch (event) {
      case Event.Received(Pull pull, double at) -> {
        forget(pull.header().sender());
        if (!pull.codecs().isEmpty()) {
          Receiver receiver = new Receiver();
          receiver.hasInitial = initial != null && initial.offeredBy(pull);

          receiver.shares = pull.codecs().contains(Series.ENCODING.toString());
          receivers.put(pull.header().sender(), receiver);
        }
      }
      case Event.Received(PseudoGradient push, double at) -> pushed(push);
      case Event.Received(MergedPush merged, double at) -> merged.members().forEach(this::pushed);
      case Event.PeersChanged e ->
          receivers.keySet().stream()
              .filter(worker -> !e.view().live().contains(worker))
              .toList()
              .forEach(this::forget);
      default -> {}
    }
    EncodingEffects encoding = new EncodingEffects(effects);
    super.on(event, encoding);
    encoding.sendShared();
  }

  private void forget(PeerId worker) {
    Receiver receiver = receivers.remove(worker);
    if (receiver != null) {
      setKnown(receiver, null);
    }
  }

  /** Records that the worker has the newest parameters of that model. */
  private void setKnown(Receiver receiver, @Nullable SentModel model) {
    SentModel before = receiver.known;
    if (model != null) {
      holders.computeIfAbsent(model, _ -> new ArrayList<>()).add(receiver);
      receiver.position = model.position();
    }
    receiver.known = model;
    if (before != null) {
      holdersOf(before).remove(receiver);
      trim(before);
    }
  }

  private List<Receiver> holdersOf(SentModel model) {
    return Objects.requireNonNull(holders.get(model));
  }

  private void trim(SentModel model) {
    OptionalLong needed = holdersOf(model).stream().mapToLong(holder -> holder.position).min();
    if (needed.isPresent()) {
      model.trim(needed.getAsLong(), isFull(model.parameters().vector()));
    } else {
      holders.remove(model);
      model.close();
    }
  }

  private boolean isFull(FlatVector parameters) {
    return (holders.size() + 1L) * Float.BYTES * parameters.length() > mostKnownBytes;
  }

  private boolean isShared(Receiver receiver) {
    return receiver.known != null && holdersOf(receiver.known).size() > 1;
  }

  /** Nothing is kept for a worker whose pushes are not encoded, for example on a fast link. */
  private void pushed(PseudoGradient push) {
    PeerId worker = push.header().sender();
    Encoding encoding = EncodedVector.encoding(push.delta());
    if (encoding == null) {
      forget(worker);
      return;
    }
    Receiver receiver = receivers.computeIfAbsent(worker, w -> new Receiver());
    receiver.hasInitial &= initial != null && initial.lasts();
    receiver.turn = Math.max(receiver.turn, OWN_TURN);
    if (receiver.encoder == null || !receiver.encoder.encoding().equals(encoding)) {
      receiver.encoder = encoders.apply(encoding).orElse(null);
    }
  }

  private final class EncodingEffects extends ForwardingEffects {
    /** Those for shared models, which wait for the event's end to show who is answered together. */
    private final List<Answer> shared = new ArrayList<>();

    /** The models that have moved to the parameters of these answers. */
    private final Set<SentModel> advanced = new HashSet<>();

    EncodingEffects(Effects to) {
      super(to);
    }

    @Override
    public void send(PeerId to, Message message) {
      Receiver receiver = receivers.get(to);
      if (receiver == null
          || !(message instanceof GlobalModel model)
          || !(model.parameters().vector() instanceof Float32Vector)) {
        super.send(to, message);
      } else if (isShared(receiver)) {
        shared.add(new Answer(to, receiver, model));
      } else {
        super.send(to, encoded(new Answer(to, receiver, model), false));
      }
    }

    void sendShared() {
      List<@Nullable SentModel> models = new ArrayList<>();
      shared.forEach(answer -> models.add(answer.receiver().known));
      for (Answer answer : shared) {
        boolean together = Collections.frequency(models, answer.receiver().known) > 1;
        super.send(answer.to(), encoded(answer, together));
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
              && receiver.turn == NO_ROUND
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
          next == null ? NO_ROUND : next.format() == null ? OWN_TURN : next.format().turn();
      PushEncoder encoder =
          woken
              ? forLongGaps()
              : known == null || receiver.encoder == null ? null : usualEncoder(known);
      GlobalModel sent;
      if (known == null || encoder == null) {
        sent = first(answer, fromInitial);
      } else {
        encoder.round(turn, Double.NaN);
        boolean suits =
            together
                && receiver.encoder != null
                && receiver.encoder.encoding().equals(encoder.encoding());
        receiver.misfits = suits ? 0 : receiver.misfits + 1;
        // A worker that is late on its own makes do with what the others have got.
        boolean advances =
            receiver.position == known.position() || (together && !advanced.contains(known));
        sent =
            advances && !advance(answer, known, encoder)
                ? whole(answer)
                : since(receiver.position, base, answer, known);
      }
      if (isShared(receiver) && (next == null || receiver.misfits >= MOST_MISFITS)) {
        setKnown(receiver, Objects.requireNonNull(receiver.known).fork());
      }
      return sent;
    }

    /** For the encoding in which most of the model's workers push. */
    private @Nullable PushEncoder usualEncoder(SentModel model) {
      Map<Encoding, List<PushEncoder>> alike = new LinkedHashMap<>();
      for (Receiver holder : holdersOf(model)) {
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
      setKnown(receiver, null);
      receiver.misfits = 0;
      List<SentModel> open = toShare(answer);
      for (SentModel model : open) {
        if (fromInitial && model.reachesInitial() && model.canSend(0)) {
          return since(0, InitialParameters.BASE, answer, model);
        }
      }
      if (open.size() >= (fromInitial ? FEW_MODELS : 1)) {
        setKnown(receiver, open.getFirst());
        return with(open.getFirst().parameters().retain(), answer.model());
      }
      PushEncoder encoder = fromInitial ? forLongGaps() : null;
      Float32Vector start =
          encoder == null || initial == null ? null : initial.values().orElse(null);
      if (encoder == null || start == null) {
        return whole(answer);
      }
      SentModel own = new SentModel(VectorPool.adopt("initial parameters", start), true);
      setKnown(receiver, own);
      return advance(answer, own, encoder)
          ? since(0, InitialParameters.BASE, answer, own)
          : whole(answer);
    }

    /** The models that a newcomer should share rather than have its own, the most used first. */
    private List<SentModel> toShare(Answer answer) {
      Receiver newcomer = answer.receiver();
      if (!newcomer.shares
          || newcomer.turn == NO_ROUND
          || !isFull(answer.model().parameters().vector())) {
        return List.of();
      }
      return holders.keySet().stream()
          .filter(model ->
              holdersOf(model).stream()
                  .allMatch(holder ->
                      holder.shares
                          && holder.turn != NO_ROUND
                          && sameParameters(holder.shard, newcomer.shard)))
          // Others may be those of a worker on a fast link, which nobody will bring up to date.
          .filter(model ->
              model.reachesInitial()
                  || usualEncoder(model) != null
                  || model.is(answer.model().parameters()))
          .sorted(Comparator.comparingInt(model -> -holdersOf(model).size()))
          .toList();
    }

    private boolean advance(Answer answer, SentModel known, PushEncoder encoder) {
      advanced.add(known);
      Float32Vector x = (Float32Vector) answer.model().parameters().vector();
      if (known.advance(x, encoder, answer.to(), answer.model().header(), this::lease)) {
        return true;
      }
      List.copyOf(holdersOf(known)).forEach(holder -> setKnown(holder, null));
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
      setKnown(answer.receiver(), known);
      return with(parameters, answer.model());
    }

    private GlobalModel whole(Answer answer) {
      setKnown(answer.receiver(), new SentModel(answer.model().parameters().retain(), false));
      return answer.model();
    }

    private static GlobalModel with(Lease parameters, GlobalModel model) {
      model.discard();
      return new GlobalModel(
          model.header(), parameters, model.answers(), model.outcome(), model.assignment());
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
    new TreeMap<>(receivers)
        .forEach((worker, r) -> {
          if (r.known != null && r.position == r.known.position()) {
            Object encoding = r.encoder == null ? "" : r.encoder.encoding();
            String offered =
                (r.hasInitial ? HAS_INITIAL : "") + (r.turn == OWN_TURN ? "" : "@" + TURN + r.turn);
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
      Receiver receiver = receivers.get(PeerId.worker(worker.slot()));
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
    setKnown(receiver, new SentModel(Lease.unpooled(copy), false));
    receivers.put(PeerId.worker(Integer.parseInt(name[0])), receiver);
  }

  @Override
  public Release release(PeerId worker, String by, Effects effects) {
    EncodingEffects encoding = new EncodingEffects(effects);
    Release result = super.release(worker, by, encoding);
    encoding.sendShared();
    return result;
  }

  @Override
  public void close() {
    receivers.values().forEach(receiver -> setKnown(receiver, null));
    receivers.clear();
    super.close();
  }
}
