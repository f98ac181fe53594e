package org.estafette.methods.peer.gossip;

import com.google.auto.service.AutoService;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.Effects;
import org.estafette.algorithm.Ending;
import org.estafette.algorithm.Event;
import org.estafette.algorithm.ExchangeTag;
import org.estafette.algorithm.Header;
import org.estafette.algorithm.KeyMessage;
import org.estafette.algorithm.Message;
import org.estafette.algorithm.NeighbourModel;
import org.estafette.algorithm.NeighbourShare;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.Pull;
import org.estafette.algorithm.Refusal;
import org.estafette.algorithm.Update;
import org.estafette.algorithm.View;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.method.StrategyKind;
import org.estafette.algorithm.peer.DivergenceCheck;
import org.estafette.algorithm.peer.GraphView;
import org.estafette.algorithm.peer.Neighbourhood;
import org.estafette.algorithm.peer.Peer;
import org.estafette.algorithm.peer.PeerPlan;
import org.estafette.algorithm.peer.PeerPlan.Pace;
import org.estafette.algorithm.peer.PeerProvider;
import org.estafette.algorithm.random.CounterRandom;
import org.estafette.algorithm.train.TrainOrder;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Layout;
import org.estafette.memory.Lease;
import org.estafette.notice.Texts;
import org.estafette.topology.advice.GraphRequirements;
import org.jspecify.annotations.Nullable;

/**
 * AD-PSGD (Lian et al., 2018): gradients are taken on a snapshot; meanwhile the worker averages in
 * pairs with neighbours; then the gradient, stale by now, is applied to the current model. Workers
 * never wait.
 *
 * <p>Every other live worker, in the order of slots, is active: once a round it asks a random
 * passive neighbour for an average; the passive ones answer at once. So there is no cycle of
 * requests, and each average takes one request and one reply (see {@link PairwiseAverage}). Edges
 * between two active or two passive workers are not used: the graph should be bipartite in that
 * order, as an even ring or a chain is.
 *
 * <p>Requests are numbered, and each reply counts once. After a timeout the request is resent with
 * the same number; a worker that has already replied repeats its reply. So no loss, duplication or
 * delay changes the sum of all models.
 */
public final class PairwiseWorker implements Peer {
  private static final String TIMEOUT = "answer";
  private static final String ASK = "parameters";
  private static final int REQUEST = 0;
  private static final int ANSWER = 1;

  /** The last reply to a neighbour: its incarnation, its request, and the half that it got. */
  private record Answered(int incarnation, long number, Lease half) {
    boolean to(Header request) {
      return request.incarnation() == incarnation && request.round() == number;
    }
  }

  /** Identifies a request by the sender's incarnation and a sequence number. */
  private record RequestId(int incarnation, long number) {
    boolean covers(Header request) {
      return request.incarnation() < incarnation
          || request.incarnation() == incarnation && request.round() <= number;
    }
  }

  private final PeerPlan plan;
  private final GraphView graphView;
  private final long seed;
  private final PairwiseAverage model;
  private final FlatVector x;
  private final boolean joins;
  private final Map<PeerId, Answered> answered = new TreeMap<>();

  /** The newest request of each other worker, even if the reply is no longer kept. */
  private final Map<PeerId, RequestId> newest = new TreeMap<>();

  private PeerId self = PeerId.SERVER;
  private int incarnation;
  private long generation = Long.MIN_VALUE;
  private SortedSet<PeerId> live = new TreeSet<>();
  private List<PeerId> passive = List.of();
  private boolean joining;
  private int asked;

  /** Other workers that are also requesting parameters. */
  private final SortedSet<PeerId> alsoJoining = new TreeSet<>();

  private long sequence;
  private long round;
  private long requests;
  private @Nullable PeerId partner;
  private double squares;
  private int averages;

  /** A worker that {@code joins} an active run first asks another one for parameters. */
  PairwiseWorker(PeerPlan plan, GraphView graphView, FlatVector x, long seed, boolean joins) {
    this.plan = plan;
    this.graphView = graphView;
    this.seed = seed;
    this.x = x;
    this.model = new PairwiseAverage(x);
    this.joins = joins;
  }

  /**
   * A worker that takes part from the start.
   *
   * @param plan run, steps, rounds and timeout; the pace is ignored
   * @param x the initial parameters; the worker owns them from now on
   * @param seed of the choice of neighbours
   */
  public static PairwiseWorker starting(
      PeerPlan plan, GraphView graphView, FlatVector x, long seed) {
    return new PairwiseWorker(plan, graphView, x, seed, false);
  }

  @Override
  public void on(Event event, Effects effects) {
    switch (event) {
      case Event.Started e -> {
        self = e.view().self();
        incarnation = e.view().incarnation();
        wire(e.view(), effects);
        joining = joins;
        if (joining) {
          join(effects);
        } else {
          train(effects);
        }
      }
      case Event.PeersChanged e -> changed(e.view(), effects);
      case Event.RoundTrained e -> trained(e, effects);
      case Event.Received e -> received(e.message(), effects);
      case Event.TimerFired e -> timer(e.timer(), effects);
      case Event.RoundDropped e -> {}
      case Event.Rejected e ->
          effects.decided(new Decision.Refused(e.header(), e.reason(), "refused by the mailbox"));
    }
  }

  private void changed(View view, Effects effects) {
    if (view.generation() <= generation) {
      return;
    }
    wire(view, effects);
    if (partner != null && !live.contains(partner)) {
      partner = null; // Its reply, if any, is lost.
      effects.cancelTimer(TIMEOUT);
    }
    answered.keySet().stream().filter(p -> !live.contains(p)).toList().forEach(this::forget);
  }

  private void wire(View view, Effects effects) {
    generation = view.generation();
    live = new TreeSet<>(view.live());
    if (!live.contains(self)) {
      passive = List.of();
      return;
    }
    Neighbourhood around = graphView.around(self, live, 1, 0);
    List<PeerId> order = new ArrayList<>(live);
    boolean active = order.indexOf(self) % 2 == 0;
    passive =
        active ? around.to().stream().filter(p -> order.indexOf(p) % 2 == 1).toList() : List.of();
    effects.decided(new Decision.Rewired(self, generation, around.to()));
  }

  private void forget(PeerId worker) {
    Answered last = answered.remove(worker);
    if (last != null) {
      last.half().close();
    }
  }

  private void join(Effects effects) {
    List<PeerId> others = others();
    if (others.isEmpty()) {
      startFromOwnParameters(effects);
      return;
    }
    // Ask in turn until one answers: an untrained model would be averaged into the others.
    effects.send(others.get(asked++ % others.size()), new Pull(header(0, round), Double.NaN));
    effects.setTimer(ASK, plan.askAgain());
  }

  private List<PeerId> others() {
    return live.stream().filter(p -> !p.equals(self)).toList();
  }

  private void startFromOwnParameters(Effects effects) {
    joining = false;
    effects.cancelTimer(ASK);
    train(effects);
  }

  private void pulled(Pull pull, Effects effects) {
    Header h = pull.header();
    if (h.run() != plan.run()) {
      refused(h, Refusal.WRONG_RUN, "run=" + h.run() + " (expected " + plan.run() + ")", effects);
    } else if (joining) {
      alsoJoining.add(h.sender());
      List<PeerId> others = others();
      if (alsoJoining.containsAll(others) && others.stream().allMatch(p -> self.compareTo(p) < 0)) {
        startFromOwnParameters(effects); // No live worker has trained parameters.
      }
    } else {
      Lease copy = effects.lease();
      copy.vector().copyFrom(x);
      effects.send(
          h.sender(), new NeighbourModel(header(incarnation, round), ExchangeTag.PARAMETERS, copy));
    }
  }

  private void train(Effects effects) {
    if (finished()) {
      return;
    }
    effects.load(x);
    long step = Math.multiplyExact(round, plan.steps());
    effects.train(
        round + 1,
        new TrainOrder(
            plan.steps(), self.slot(), step, step * plan.scheduleStride(), plan.scheduleStride()));
    if (partner == null && !passive.isEmpty()) {
      requests++;
      long key = CounterRandom.key(seed, self.slot());
      partner = passive.get((int) CounterRandom.below(key, requests, passive.size()));
      ask(partner, effects);
    }
  }

  private void ask(PeerId neighbour, Effects effects) {
    Lease mine = effects.lease();
    model.ask(mine.vector());
    effects.send(
        neighbour,
        new NeighbourShare(header(incarnation, requests), new ExchangeTag(REQUEST, 0, 1), mine));
    if (Double.isFinite(plan.timeout())) {
      effects.setTimer(TIMEOUT, plan.timeout());
    }
  }

  private void trained(Event.RoundTrained e, Effects effects) {
    try (Lease delta = e.delta()) {
      if (e.round() != round + 1 || e.result().steps() == 0) {
        train(effects);
        return;
      }
      if (e.diverged()) {
        DivergenceCheck.discardRound(
            e, new Header(plan.run(), self, incarnation, 0, generation, 0, round + 1), effects);
      }
      model.trained(delta.vector());
    }
    round++;
    double spread = averages == 0 ? Double.NaN : Math.sqrt(squares / averages);
    effects.decided(
        new Decision.Mixed(self, e.report(self.slot()), round, averages, 0, 1, spread, 1));
    averages = 0;
    squares = 0;
    train(effects);
  }

  private void received(Message message, Effects effects) {
    switch (message) {
      case Pull p -> pulled(p, effects);
      case NeighbourModel m -> {
        if (!joining) {
          effects.ended(m.header(), Ending.HEARD); // A second answer is normal.
          m.discard();
        } else if (isValid(m.header(), m.parameters().vector(), effects)) {
          effects.ended(m.header(), Ending.HEARD);
          joining = false;
          x.copyFrom(m.parameters().vector());
          round = m.header().round();
          effects.cancelTimer(ASK);
          effects.decided(new Decision.Joined(self, incarnation));
          m.discard();
          train(effects);
        } else {
          m.discard();
        }
      }
      case NeighbourShare s -> {
        if (!isValid(s.header(), s.values().vector(), effects)) {
          s.discard();
        } else if (s.tag().exchange() == REQUEST) {
          onRequest(s, effects);
        } else {
          answer(s, effects);
        }
      }
      case KeyMessage keys -> {} // Only a server that protects pushes exchanges keys.
      case Update other -> {
        String detail = other.getClass().getSimpleName() + " (expected a message from a neighbour)";
        refused(other.header(), Refusal.WRONG_SHAPE, detail, effects);
        other.discard();
      }
    }
  }

  private boolean isValid(Header h, FlatVector values, Effects effects) {
    if (h.run() != plan.run()) {
      refused(h, Refusal.WRONG_RUN, "run=" + h.run() + " (expected " + plan.run() + ")", effects);
    } else if (values.length() != x.length() || values.precision() != x.precision()) {
      String detail = values + " (expected " + x.precision() + ", length=" + x.length() + ")";
      refused(h, Refusal.WRONG_SHAPE, detail, effects);
    } else if (!values.isFinite()) {
      refused(h, Refusal.NOT_FINITE, "from " + h.sender() + ", round=" + h.round(), effects);
    } else {
      return true;
    }
    return false;
  }

  private void onRequest(NeighbourShare s, Effects effects) {
    Header h = s.header();
    PeerId requester = h.sender();
    if (joining || !live.contains(requester)) {
      refused(h, Refusal.NOT_A_NEIGHBOUR, requester + " (expected one of " + live + ")", effects);
      s.discard();
      return;
    }
    Answered last = answered.get(requester);
    RequestId before = newest.get(requester);
    if (before != null && before.covers(h)) {
      s.discard();
      if (last != null && last.to(h)) {
        effects.ended(h, Ending.HEARD);
        reply(requester, last, effects); // The answer was lost, or is still in flight.
      } else {
        refused(h, Refusal.DUPLICATE, "request=" + h.round() + " was already answered", effects);
      }
      return;
    }
    newest.put(requester, new RequestId(h.incarnation(), h.round()));
    forget(requester);
    effects.ended(h, Ending.AVERAGED);
    Lease half = effects.lease();
    averaged(model.answer(s.values().vector(), half.vector()));
    s.discard();
    Answered now = new Answered(h.incarnation(), h.round(), half);
    answered.put(requester, now);
    reply(requester, now, effects);
  }

  /** Echoes the incarnation and number of the request, so that its sender can match the reply. */
  private void reply(PeerId requester, Answered to, Effects effects) {
    Header h = header(to.incarnation(), to.number());
    effects.send(
        requester, new NeighbourShare(h, new ExchangeTag(ANSWER, 0, 1), to.half().retain()));
  }

  private void answer(NeighbourShare s, Effects effects) {
    Header h = s.header();
    if (!h.sender().equals(partner) || h.version() != incarnation || h.round() != requests) {
      String detail =
          Texts.format("reply=%s (expected reply %s from %s)", h.round(), requests, partner);
      refused(h, Refusal.DUPLICATE, detail, effects);
      s.discard();
      return;
    }
    partner = null;
    effects.cancelTimer(TIMEOUT);
    effects.ended(h, Ending.AVERAGED);
    model.take(s.values().vector());
    averaged(2 * Math.sqrt(s.values().vector().squaredNorm()));
    s.discard();
  }

  private void averaged(double distance) {
    squares += distance * distance;
    averages++;
  }

  private void timer(String name, Effects effects) {
    if (name.equals(TIMEOUT) && partner != null) {
      ask(partner, effects);
    } else if (name.equals(ASK) && joining) {
      join(effects);
    }
  }

  private Header header(long version, long number) {
    return new Header(plan.run(), self, incarnation, ++sequence, generation, version, number);
  }

  private void refused(Header h, Refusal why, String detail, Effects effects) {
    effects.decided(new Decision.Refused(h, why, detail));
  }

  @Override
  public FlatVector parameters() {
    return x;
  }

  @Override
  public long round() {
    return round;
  }

  @Override
  public boolean finished() {
    return round >= plan.rounds();
  }

  /** Releases the replies that are kept for retries. */
  @Override
  public void close() {
    List.copyOf(answered.keySet()).forEach(this::forget);
  }

  @AutoService(PeerProvider.class)
  public static final class Provider implements PeerProvider {
    @Override
    public MethodInfo methodInfo() {
      return MethodInfo.of("ad-psgd", "Pairs average at any time, without rounds.")
          .only(StrategyKind.GOSSIP);
    }

    @Override
    public Set<Pace> paces() {
      return Set.of(Pace.ASYNCHRONOUS);
    }

    @Override
    public GraphRequirements graphNeeds() {
      return new GraphRequirements.Connection();
    }

    @Override
    public Peer create(
        Request request, GraphView graphView, Layout layout, FlatVector first, boolean joins) {
      return new PairwiseWorker(request.plan(), graphView, first, request.seed(), joins);
    }
  }
}
