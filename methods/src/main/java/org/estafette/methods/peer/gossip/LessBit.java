package org.estafette.methods.peer.gossip;

import com.google.auto.service.AutoService;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.Range;
import org.estafette.algorithm.method.StrategyKind;
import org.estafette.algorithm.peer.Neighbourhood;
import org.estafette.algorithm.peer.PeerMethod;
import org.estafette.algorithm.peer.PeerMethodProvider;
import org.estafette.algorithm.peer.PeerProvider;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Layout;
import org.estafette.memory.Lease;
import org.estafette.memory.Precision;
import org.estafette.notice.Require;
import org.estafette.notice.Texts;

/**
 * LessBit (Kovalev et al., arXiv 2011.01697), the gradient variant: instead of averaging,
 * neighbours maintain dual variables z that penalize disagreement, so that each reaches the global
 * optimum. Each exchange sends only part of the parameters, as a difference from a shift h that all
 * receivers know.
 *
 * <pre>
 * x ← x − Δ + η·z                         η: the sum of the steps' learning rates
 * x̂ = h + Q(x − h)                        known to every neighbour
 * z ← z + θ·Σ_j W_ij·(x̂_j − x̂);  h ← h + Q(x − h)/m
 * </pre>
 *
 * Q selects every m-th parameter, at a new offset in each exchange, and multiplies it by m. With a
 * shift rate of 1/m, h equals the values last sent, so the values themselves are sent, and
 * neighbours can update their copies of h from the newest messages alone. For convex models: with
 * too large a θ it diverges.
 *
 * <p>A message holds the selected parameters at the front of the vector; its mass is 1 + the offset
 * (turn), plus m while the sender relearns its neighbours' shifts. When the live set changes, all
 * workers relearn them and z restarts at 0. If a message is lost, the z no longer sum to 0, and an
 * error of that size remains.
 */
public final class LessBit implements PeerMethod {
  private static final long NONE = Long.MIN_VALUE;

  private final int parts;
  private final double theta;
  private final FlatVector own;
  private final FlatVector shift;
  private final FlatVector dual;
  private final FlatVector difference;
  private final Map<PeerId, FlatVector> shifts = new TreeMap<>();
  private final Map<PeerId, Lease> received = new HashMap<>();
  private final Map<PeerId, Integer> turns = new HashMap<>();
  private Neighbourhood around = Neighbourhood.NONE;
  private long generation = NONE;

  /** Exchanges so far, which determine the offset. */
  private long exchanges;

  /** Exchanges until the neighbours' shifts are known. */
  private int warmup;

  private double spread = Double.NaN;

  /**
   * @param parts m, the exchanges in which every parameter is sent once
   * @param theta θ
   * @param equal whether all workers start from the same parameters, which are then the first
   *     shifts; otherwise they learn them from the first m exchanges
   */
  public LessBit(long length, Precision precision, int parts, double theta, boolean equal) {
    Require.argument(
        parts >= 1 && theta > 0, "parts=%s, theta=%s (expected >= 1, > 0)", parts, theta);
    this.parts = parts;
    this.theta = theta;
    this.warmup = equal ? 0 : parts;
    this.own = precision.zeros(length);
    this.shift = precision.zeros(length);
    this.dual = precision.zeros(length);
    this.difference = precision.zeros(length);
  }

  @Override
  public int vectors(int neighbours) {
    return 4 + neighbours;
  }

  @Override
  public void rewire(Neighbourhood to, long newGeneration) {
    if (generation != NONE && newGeneration > generation) {
      dual.fill(0);
      warmup = parts;
    }
    generation = newGeneration;
    around = to;
    close();
    shifts.keySet().retainAll(to.from());
    for (PeerId peer : to.from()) {
      shifts.computeIfAbsent(
          peer,
          p -> {
            FlatVector copy = own.precision().zeros(own.length());
            copy.copyFrom(shift);
            return copy;
          });
    }
  }

  @Override
  public void begin(FlatVector x) {
    own.copyFrom(x);
    shift.copyFrom(x);
    shifts.values().forEach(s -> s.copyFrom(x));
  }

  @Override
  public boolean alike() {
    return true;
  }

  @Override
  public boolean conflatable() {
    return false;
  }

  @Override
  public void trained(FlatVector x, FlatVector delta, double rate) {
    own.difference(x, delta);
    own.axpy(rate, dual);
  }

  /** The first parameter that a worker sends in this exchange; every m-th after it follows. */
  private int turn() {
    return Math.floorMod(around.self().slot() + exchanges, parts);
  }

  @Override
  public double compose(PeerId to, int part, FlatVector into) {
    into.fill(0);
    int turn = turn();
    long at = 0;
    for (long i = turn; i < own.length(); i += parts) {
      into.set(at++, own.get(i));
    }
    return 1 + turn + (warmup > 0 ? parts : 0);
  }

  @Override
  public long numbers() {
    return (own.length() + parts - 1) / parts;
  }

  @Override
  public void receive(PeerId from, int part, double mass, Lease values) {
    if (!around.from().contains(from) || !(mass >= 1 && mass < 1 + 2.0 * parts)) {
      values.close();
      throw new IllegalArgumentException(
          Texts.format(
              "message from %s, mass=%s (expected one of %s, 1 <= mass < %d)",
              from, mass, around.from(), 1 + 2 * parts));
    }
    Lease old = received.put(from, values);
    if (old != null) {
      old.close();
    }
    turns.put(from, (int) mass - 1);
  }

  @Override
  public boolean average(FlatVector x) {
    int turn = turn();
    double squares = 0;
    for (int j = 0; j < around.from().size(); j++) {
      PeerId peer = around.from().get(j);
      Lease message = received.get(peer);
      FlatVector theirs = shifts.get(peer);
      if (message == null || theirs == null) {
        continue;
      }
      int theirTurn = turns.getOrDefault(peer, 0);
      boolean updatesDual = warmup == 0 && theirTurn < parts;
      double weight = theta * around.fromWeights().get(j);
      if (updatesDual) {
        difference.difference(theirs, shift);
        squares += difference.squaredNorm();
        dual.axpy(weight, difference);
        add(-weight * parts, turn);
      }
      applyMessage(message.vector(), theirs, theirTurn % parts, updatesDual ? weight * parts : 0);
    }
    for (long i = turn; i < own.length(); i += parts) {
      shift.set(i, own.get(i));
    }
    spread = received.isEmpty() ? Double.NaN : Math.sqrt(squares / received.size());
    close();
    exchanges++;
    warmup = Math.max(0, warmup - 1);
    x.copyFrom(own);
    return false;
  }

  /** z ← z + a·(x − h) for the parameters of this worker's turn. */
  private void add(double a, int turn) {
    for (long i = turn; i < own.length(); i += parts) {
      dual.set(i, dual.get(i) + a * (own.get(i) - shift.get(i)));
    }
  }

  /** Updates z likewise from a neighbour's parameters, which become its shift. */
  private void applyMessage(FlatVector message, FlatVector theirs, int turn, double a) {
    long at = 0;
    for (long i = turn; i < own.length(); i += parts) {
      double value = message.get(at++);
      dual.set(i, dual.get(i) + a * (value - theirs.get(i)));
      theirs.set(i, value);
    }
  }

  @Override
  public double spread() {
    return spread;
  }

  @Override
  public Map<String, FlatVector> state() {
    return Map.of("prices", dual, "shift", shift);
  }

  @Override
  public void close() {
    received.values().forEach(Lease::close);
    received.clear();
    turns.clear();
  }

  @AutoService(PeerProvider.class)
  public static final class Provider implements PeerMethodProvider {
    private static final Option<Integer> PARTS =
        Option.integer(
            "parts", 4, Range.within(1, 1000), "Exchanges in which each parameter is sent once.");
    private static final Option<Double> THETA =
        Option.number("theta", 0.3, Range.above(0), "How fast neighbours are drawn together.");

    @Override
    public MethodInfo methodInfo() {
      return MethodInfo.of(
              "lessbit", "A part of the parameters at a time, for convex models.", PARTS, THETA)
          .only(StrategyKind.GOSSIP);
    }

    @Override
    public boolean sendsWholeModels() {
      return false;
    }

    @Override
    public PeerMethod method(Request request, Layout layout, Precision precision) {
      return new LessBit(layout.length(), precision, request.get(PARTS), request.get(THETA), false);
    }
  }
}
