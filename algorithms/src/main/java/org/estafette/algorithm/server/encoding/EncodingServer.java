package org.estafette.algorithm.server.encoding;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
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
import org.estafette.algorithm.codec.EightBitProvider;
import org.estafette.algorithm.codec.EncodedVector;
import org.estafette.algorithm.codec.Encoding;
import org.estafette.algorithm.codec.FourBitProvider;
import org.estafette.algorithm.codec.PushEncoder;
import org.estafette.algorithm.server.ForwardingServer;
import org.estafette.algorithm.server.InitialParameters;
import org.estafette.algorithm.server.Release;
import org.estafette.algorithm.server.Server;
import org.estafette.algorithm.server.ServerState;
import org.estafette.algorithm.server.WorkerRecord;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Lease;
import org.estafette.memory.Pages;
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
 * <p>Once more than 32 compressing workers have records of over 640 MiB together, further workers
 * with the codec {@code 8-bit} get whole answers instead.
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

  private static final Encoding LIGHT = new EightBitProvider().encoding();

  /** What the parameters of more than a few workers may take, unless their links are very slow. */
  private static final long MOST_KNOWN_BYTES = 640L << 20;

  private static final int FEW_WORKERS = 32;

  private final Function<Encoding, Optional<PushEncoder>> encoders;

  private final @Nullable InitialParameters initial;
  private final long mostKnownBytes;
  private final Map<PeerId, Receiver> receivers = new HashMap<>();
  private @Nullable PushEncoder ofLongGaps;

  /** A worker that can receive differences. */
  private static final class Receiver {
    /** Encodes its answers; null until a push arrives whose encoding suits answers. */
    private @Nullable PushEncoder encoder;

    /** The parameters that it has once the latest answer has arrived; null if not recorded. */
    private @Nullable Lease known;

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

    void setKnown(@Nullable Lease parameters) {
      if (known != null) {
        known.close();
      }
      known = parameters;
    }
  }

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
    super.on(event, new EncodingEffects(effects));
  }

  /** In a large run, workers whose links need little compression get whole answers. */
  private boolean isDispensable(Receiver receiver) {
    if (receiver.known == null
        || (receiver.encoder != null && !receiver.encoder.encoding().equals(LIGHT))) {
      return false;
    }
    long most =
        Math.max(FEW_WORKERS, mostKnownBytes / Float.BYTES / receiver.known.vector().length());
    return receivers.size() > most
        && receivers.values().stream().filter(r -> r.known != null).count() > most;
  }

  private void forget(PeerId worker) {
    Receiver receiver = receivers.remove(worker);
    if (receiver != null) {
      receiver.setKnown(null);
    }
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
    EncodingEffects(Effects to) {
      super(to);
    }

    @Override
    public void send(PeerId to, Message message) {
      Receiver receiver = receivers.get(to);
      super.send(
          to,
          receiver != null
                  && message instanceof GlobalModel model
                  && model.parameters().vector() instanceof Float32Vector x
              ? encoded(model, x, to, receiver)
              : message);
      if (receiver != null && isDispensable(receiver)) {
        forget(to);
      }
    }

    private GlobalModel encoded(GlobalModel model, Float32Vector x, PeerId to, Receiver receiver) {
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
      Lease known = whole && !woken ? null : receiver.known;
      receiver.shard = shard;
      long base = receiver.answer;
      receiver.answer = model.header().sequence();
      receiver.request = model.answers();
      // The header carries the next round's number, and this answers the round before.
      long turn = receiver.turn < 0 ? model.header().round() - 1 : receiver.turn;
      receiver.turn =
          next == null ? NO_ROUND : next.format() == null ? OWN_TURN : next.format().turn();
      PushEncoder encoder = woken ? forLongGaps() : receiver.encoder;
      if (known != null && encoder != null) {
        encoder.round(turn, Double.NaN);
        return difference(model, known.vector(), base, encoder, to, receiver);
      }
      PushEncoder first = fromInitial ? forLongGaps() : null;
      Float32Vector start = first == null || initial == null ? null : initial.values().orElse(null);
      if (first == null || start == null) {
        receiver.setKnown(model.parameters().retain());
        return model;
      }
      GlobalModel answer = difference(model, start, InitialParameters.BASE, first, to, receiver);

      Pages.discard(start);
      return answer;
    }

    private @Nullable PushEncoder forLongGaps() {
      if (ofLongGaps == null) {
        ofLongGaps = encoders.apply(LONG_GAP).orElse(null);
      }
      return ofLongGaps;
    }

    private GlobalModel difference(
        GlobalModel model,
        FlatVector known,
        long base,
        PushEncoder encoder,
        PeerId to,
        Receiver receiver) {
      Lease lease = lease();
      Float32Vector difference = (Float32Vector) lease.vector();
      difference.difference(model.parameters().vector(), known);
      EncodedVector.Payload payload =
          encoder.encodeAnswer(difference, to.slot(), receiver.answer, base);
      if (payload == null) {
        lease.close();
        receiver.setKnown(model.parameters().retain());
        return model;
      }
      // Same order of addition as in the worker, so that both get the same bits.
      difference.axpy(1, known);
      receiver.setKnown(lease.retain());
      model.discard();
      return new GlobalModel(
          model.header(),
          new EncodedVector(lease, payload),
          model.answers(),
          model.outcome(),
          model.assignment());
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
          if (r.known != null) {
            Object encoding = r.encoder == null ? "" : r.encoder.encoding();
            String offered =
                (r.hasInitial ? HAS_INITIAL : "") + (r.turn == OWN_TURN ? "" : "@" + TURN + r.turn);
            vectors.put(
                KNOWN + worker.slot() + "@" + r.answer + "@" + r.request + "@" + encoding + offered,
                r.known.vector());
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
    receiver.setKnown(Lease.unpooled(copy));
    receivers.put(PeerId.worker(Integer.parseInt(name[0])), receiver);
  }

  @Override
  public Release release(PeerId worker, String by, Effects effects) {
    return super.release(worker, by, new EncodingEffects(effects));
  }

  @Override
  public void close() {
    receivers.values().forEach(r -> r.setKnown(null));
    receivers.clear();
    super.close();
  }
}
