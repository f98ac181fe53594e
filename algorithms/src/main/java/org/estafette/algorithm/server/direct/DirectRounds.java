package org.estafette.algorithm.server.direct;

import static org.estafette.algorithm.scheduler.Constants.DIRECT_BELOW_BITS;

import java.lang.foreign.MemorySegment;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.estafette.algorithm.DirectShare;
import org.estafette.algorithm.Effects;
import org.estafette.algorithm.Event;
import org.estafette.algorithm.Header;
import org.estafette.algorithm.NamedSums;
import org.estafette.algorithm.NamedSums.Change;
import org.estafette.algorithm.Outline;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.PseudoGradient;
import org.estafette.algorithm.Pull;
import org.estafette.algorithm.PushFormat;
import org.estafette.algorithm.codec.AutoFormats;
import org.estafette.algorithm.codec.AutoFormats.Format;
import org.estafette.algorithm.codec.EncodedVector;
import org.estafette.algorithm.guard.CoordinateSample;
import org.estafette.algorithm.outer.RuleOnSums;
import org.estafette.algorithm.scheduler.DirectPlan;
import org.estafette.algorithm.scheduler.Sketcher;
import org.estafette.algorithm.scheduler.Transfer;
import org.estafette.algorithm.server.HeldBack;
import org.estafette.algorithm.server.OutlinedPushes;
import org.estafette.algorithm.server.Server;
import org.estafette.algorithm.server.direct.DirectMessage.Call;
import org.estafette.algorithm.server.direct.DirectMessage.Partition;
import org.estafette.algorithm.server.direct.DirectMessage.Place;
import org.estafette.algorithm.server.direct.DirectMessage.Slice;
import org.estafette.algorithm.server.direct.DirectMessage.Source;
import org.estafette.algorithm.server.direct.DirectMessage.Sum;
import org.estafette.algorithm.server.direct.DirectMessage.Term;
import org.estafette.algorithm.server.direct.DirectMessage.Want;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Layout;
import org.estafette.memory.PackedVector;
import org.jspecify.annotations.Nullable;

/**
 * The server's side of the direct exchange. It collects the accepted pushes, has the owners of the
 * slices sum them, and decides which sums count. One exchange runs at a time.
 */
public final class DirectRounds {

  /** The most exchanges whose sums the server keeps, within about one byte per parameter in all. */
  static final int KEPT_EXCHANGES = 16;

  /** The most pushes of one worker that can await their receipts. */
  static final int KEPT_RECEIPTS = 8;

  /** The most exchanges that a push waits for its fragment's turn, or a silent member gets sums. */
  static final int MOST_WAIT = 4;

  /** Up to this many members, even a round of a few stragglers gets an exchange of its own. */
  private static final int SMALL_GROUP = 16;

  /** A sum is refused if its norm exceeds the norms of recent inputs together by this factor. */
  private static final double LONGEST_SUM = 4;

  private static final String TIMER = "sums";

  /** The format and partition of a push. The partition is null if it went to the server alone. */
  private record Cut(Format format, @Nullable Partition partition) {}

  /** A push that the server has accepted, and that no exchange has carried yet. */
  private record Accepted(Term term, RuleOnSums.Step step, Cut cut, double norm, long before) {
    PeerId sender() {
      return term.source().sender();
    }
  }

  private final long length;
  private final AutoFormats formats;
  private final int sampleSize;
  private final OutlinedPushes outlined;
  private final DirectPlan plan;
  private final DirectWire wire = new DirectWire();
  private final DirectGroup group;
  private final SliceOwner owner;
  private final Map<PeerId, Cut> cuts = new HashMap<>();
  private final List<Accepted> accepted = new ArrayList<>();
  private final Deque<Exchange> recent = new ArrayDeque<>();
  private final List<String> notes = new ArrayList<>();

  private Header self;
  private @Nullable Exchange running;

  /** The outer steps of the pushes that the running exchange carries. */
  private List<RuleOnSums.Step> steps = List.of();

  private long exchanges;
  private double slack;
  private boolean hasHalf;
  private boolean overdue;
  private double mostNorm;
  private boolean announced;

  private final HeldBack heldBack;

  /** Whether the server has yet to act on pushes that have arrived or been given back. */
  private boolean settled;

  public DirectRounds(long run, Layout layout, long seed, Server server, DirectPlan plan) {
    this.plan = plan;
    this.heldBack = new HeldBack(server);
    this.outlined = OutlinedPushes.of(server);
    this.length = layout.length();
    this.formats = new AutoFormats(layout);
    this.sampleSize = CoordinateSample.ofDirections(length, seed).size();
    this.group = new DirectGroup(plan, wire);
    this.owner = new SliceOwner(formats, wire);
    this.self = new Header(run, PeerId.SERVER, 0, 0, 0, 0, 0);
  }

  public void started(long generation) {
    self = new Header(self.run(), PeerId.SERVER, 0, 0, generation, 0, 0);
  }

  /** Records a pull, and returns whether its worker is able to take part. */
  public boolean pulled(Pull pull) {
    boolean offers = pull.offer() != null && pull.offer().direct();
    if (offers) {
      group.heard(pull.header(), false, exchanges);
    }
    cuts.remove(pull.header().sender());
    return offers;
  }

  public boolean hasOffered(PeerId worker) {
    return group.isLive(worker);
  }

  public void retain(Set<PeerId> live) {
    group.retain(live);
    cuts.keySet().retainAll(live);
  }

  /** Takes over a push, and returns it in a form to check; null if its outline is damaged. */
  public @Nullable PseudoGradient pushed(PseudoGradient push) {
    Header from = push.header();
    if (group.isLive(from.sender())) {
      group.heard(from, true, exchanges);
    }
    Outline outline = push.outline();
    if (outline == null) {
      plan.pushedAlone(from.sender());
      Format format = group.isLive(from.sender()) ? formats.of(push.delta()) : null;
      cuts.compute(from.sender(), (_, _) -> format == null ? null : new Cut(format, null));
      return push;
    }
    push.discard();
    if (!fits(outline) || !push.report().coverage().isAll()) {
      return null;
    }
    Cut cut = cutOf(outline);
    cuts.put(from.sender(), cut);
    return push.with(EncodedVector.elsewhere(cut.format()));
  }

  private boolean fits(Outline outline) {
    return formats.has(outline.format())
        && !(outline.squaredNorm() < 0)
        && outline.sketch().length == Math.min(length, Sketcher.MOST_COORDINATES)
        && outline.sample().length() == sampleSize
        && outline.sample().isFinite();
  }

  private Cut cutOf(Outline outline) {
    return new Cut(
        formats.numbered(outline.format()),
        Objects.requireNonNullElse(group.numbered(outline.partition()), Partition.NONE));
  }

  private void accept(OutlinedPushes.Applied push) {
    Header from = push.header();
    Source source = new Source(from.sender(), from.incarnation(), from.sequence());
    Term term = new Term(source, push.step().factor());
    double norm = Math.sqrt(push.outline().squaredNorm());
    accepted.add(new Accepted(term, push.step(), cutOf(push.outline()), norm, exchanges));
    group.weighed(from.sender(), term.factor());
  }

  /** Whether the worker would be a member if it had the same parameters as the others. */
  public boolean wants(PeerId worker, double now) {
    Cut cut = cuts.get(worker);
    boolean slow =
        cut == null || cut.partition() != null || cut.format().bits() < DIRECT_BELOW_BITS;
    return group.isLive(worker) && slow && plan.admits(worker, now);
  }

  /** Whether the direct exchange is currently preferred to the route through the server. */
  public boolean isChosen() {
    return plan.isDirect();
  }

  /** Gives the plan the exchange times through the server, to compare the two routes. */
  public void review(Supplier<Map<PeerId, Transfer>> times, double now) {
    if (!plan.isDirect() || plan.awaitsProof()) {
      Map<PeerId, Transfer> all = new TreeMap<>(times.get());
      all.forEach(plan::ownLink);
      all.keySet().removeIf(worker -> !wants(worker, now));
      plan.throughServer(List.copyOf(all.values()));
    }
  }

  /**
   * Collects the newly applied pushes, and regroups these workers, which share their parameters.
   */
  public void regroup(List<PeerId> able, double now, Effects effects) {
    outlined.takeApplied().forEach(this::accept);
    group.regroup(able, now, self, effects);
    if (running == null && !group.partition().owners().contains(PeerId.SERVER)) {
      owner.dropResidual();
    }
    giveBack(push -> group.members().isEmpty() || !isUsable(push.cut().partition()));
  }

  private boolean isUsable(@Nullable Partition partition) {
    return partition != null && group.numbered(partition.number()) != null;
  }

  private void giveBack(Predicate<Accepted> which) {
    BitSet whole = new BitSet();
    whole.set(0);
    accepted.stream().filter(which).forEach(push -> settle(push.term(), 1, whole));
    accepted.removeIf(which);
  }

  private void settle(Term term, int slices, BitSet lost) {
    Source push = term.source();
    group.add(term, slices, lost);
    heldBack.arrived(push.sender(), push.incarnation(), push.number(), lost.isEmpty());
    settled = true;
  }

  /** Whether pushes have arrived or been given back since the last call. */
  public boolean takeSettled() {
    boolean any = settled;
    settled = false;
    return any;
  }

  public boolean isMember(PeerId worker) {
    return group.members().contains(worker);
  }

  /** The share of an update that the worker sends in each phase. An owner keeps its own slice. */
  public double load(PeerId worker) {
    List<PeerId> owners = group.partition().owners();
    return owners.contains(worker) ? 1 - 1.0 / owners.size() : 1;
  }

  /** Whether there are members, or an exchange of former ones has yet to end. */
  public boolean isActive() {
    return isRunning() || !group.members().isEmpty();
  }

  public boolean isRunning() {
    return running != null;
  }

  /**
   * Whether the member has pushed twice since an exchange last began, as if it misses all rounds.
   */
  public boolean isStalledFor(PeerId member) {
    return !isRunning()
        && accepted.stream()
                .filter(push -> push.before() == exchanges && push.sender().equals(member))
                .count()
            > 1;
  }

  /**
   * Whether a round of this many workers gets an exchange of its own. On fast links, a large
   * group's stragglers would otherwise cause so many exchanges that the others count as silent.
   */
  public boolean isWorthAnExchange(int workers) {
    int members = group.members().size();
    return members <= SMALL_GROUP || workers * MOST_WAIT >= members;
  }

  /** Whether an exchange can bring the worker its answer. */
  public boolean canAnswer(PeerId worker) {
    return isMember(worker) && cuts.containsKey(worker);
  }

  /**
   * Begins an exchange in the format and partition in which most waiting workers have pushed.
   *
   * @param waiting at least one worker, and only those for which {@link #canAnswer} holds
   * @param known the parameters that the members have
   */
  public void begin(
      List<PeerId> waiting,
      Float32Vector parameters,
      Float32Vector known,
      double now,
      Effects effects) {
    List<Cut> latest =
        waiting.stream()
            .map(worker -> Objects.requireNonNull(cuts.get(worker)))
            .map(cut -> isUsable(cut.partition()) ? cut : new Cut(cut.format(), group.partition()))
            .toList();
    Cut usual =
        Collections.max(latest, Comparator.comparingInt(cut -> Collections.frequency(latest, cut)));
    begin(usual, waiting, parameters, known, now, effects);
  }

  /** The senders of accepted pushes that no exchange has carried yet, the earliest first. */
  public List<PeerId> leftOver() {
    return accepted.stream().map(Accepted::sender).distinct().toList();
  }

  /** Begins an exchange in the format and partition of the earliest push that is left over. */
  public void beginForLeftOver(
      Float32Vector parameters, Float32Vector known, double now, Effects effects) {
    begin(accepted.getFirst().cut(), leftOver(), parameters, known, now, effects);
  }

  private void begin(
      Cut usual,
      List<PeerId> waiting,
      Float32Vector parameters,
      Float32Vector known,
      double now,
      Effects effects) {
    List<Accepted> carried = accepted.stream().filter(push -> push.cut().equals(usual)).toList();
    accepted.removeAll(carried);
    steps = carried.stream().map(Accepted::step).toList();
    Exchange exchange =
        new Exchange(
            ++exchanges,
            usual.format(),
            Objects.requireNonNull(usual.partition()),
            carried.stream().map(Accepted::term).toList(),
            group.receivers(exchanges),
            now,
            wire);
    giveBack(push -> push.before() + MOST_WAIT <= exchanges && !heldBack.isLastPush(push.sender()));
    double norm =
        exchange.contribute(parameters, known)
            + carried.stream()
                .mapToDouble(push -> Math.abs(push.term().factor()) * push.norm())
                .sum();
    // A sum includes its owner's residual from earlier exchanges, so the limit falls only slowly.
    mostNorm = Math.max(LONGEST_SUM * norm, mostNorm * (1 - 1.0 / KEPT_RECEIPTS / MOST_WAIT));
    slack = plan.slack(waiting);
    for (int slice = 0; slice < exchange.slices(); slice++) {
      call(exchange, slice, now, effects);
    }
    running = exchange;
    hasHalf = false;
    overdue = false;
    double limit = plan.limit(usual.format().bits(), slack);
    if (Double.isFinite(limit)) {
      effects.setTimer(TIMER, limit);
    }
  }

  private void call(Exchange exchange, int slice, double now, Effects effects) {
    PeerId to = exchange.partition.owners().get(slice);
    Call call = exchange.call(slice, plan.patience(exchange.format.bits(), slack));
    DirectShare own = share(exchange, new Slice(exchange.number), exchange.own(slice));
    if (to.isServer()) {
      owner.called(call, now, effects);
      received(own, now, effects);
    } else if (group.isLive(to)) {
      effects.send(to, wire.share(self, call));
      effects.send(to, own);
    } else {
      own.discard();
    }
  }

  private DirectShare share(Exchange exchange, DirectMessage message, MemorySegment slice) {
    return wire.share(self, message, slice, exchange.format, exchange.slices());
  }

  /** Handles an event if it concerns only the direct exchange, and returns whether it did. */
  public boolean takes(Event event, Effects effects) {
    switch (event) {
      case Event.TimerFired e when e.timer().equals(TIMER) -> overdue = true;
      case Event.TimerFired e when e.timer().equals(SliceOwner.TIMER) -> owner.timedOut();
      case Event.Received(DirectShare share, double now) -> received(share, now, effects);
      default -> {
        return false;
      }
    }
    return true;
  }

  private void received(DirectShare share, double now, Effects effects) {
    PeerId sender = share.header().sender();
    DirectWire.Read read =
        share.header().generation() == self.generation() && group.isLive(sender)
            ? DirectWire.read(share)
            : null;
    if (read != null && read.message() instanceof Sum sum && running != null) {
      running.received(sender, sum, read.tensor(), mostNorm, now);
    } else if (read != null && read.message() instanceof Slice slice) {
      owner.received(share, slice, read.tensor(), now);
    } else if (read != null && read.message() instanceof Want want) {
      recent.forEach(exchange -> sendAgain(exchange, sender, want, now, effects));
      if (!want.places().stream().allMatch(this::isKept)) {
        effects.send(sender, wire.share(self, want));
      }
    }
    share.discard();
  }

  private boolean isKept(Place place) {
    return recent.stream().anyMatch(exchange -> exchange.number == place.exchange());
  }

  /**
   * Records that a member has asked again, as after its timeout. Until one exchange has been timed,
   * this is the only limit on an exchange's duration.
   */
  public void askedAgain(double now) {
    overdue |= plan.latest() == null && running != null && now > running.beganAt + slack;
  }

  /**
   * Resends sums. A member that lacks most has a slow link; if it lacks a few, their owners failed.
   */
  private void sendAgain(Exchange exchange, PeerId to, Want want, double now, Effects effects) {
    List<Place> places =
        want.places().stream()
            .filter(place -> place.exchange() == exchange.number && exchange.has(place.slice()))
            .distinct()
            .toList();
    for (Place place : places) {
      MemorySegment sum = exchange.values().slice(place.slice(), exchange.slices()).segment();
      effects.send(to, share(exchange, new Sum(place, new BitSet(), 0, 0), sum));
    }
    if (2 * places.size() > exchange.slices()) {
      tookPart(to, false, now);
    } else {
      places.forEach(
          place -> plan.summed(exchange.partition.owners().get(place.slice()), false, now));
    }
  }

  private void tookPart(PeerId member, boolean inTime, double now) {
    boolean admitted = plan.admits(member, now);
    plan.tookPart(member, inTime, now);
    if (admitted && !plan.admits(member, now)) {
      notes.add(leaves(member));
    }
  }

  /**
   * Ends the exchange once all sums have arrived or are overdue, and returns whether it did.
   *
   * @param changed takes over the change to the members' parameters, encoded and as values
   */
  public boolean advance(
      BiConsumer<EncodedVector.Payload, PackedVector> changed, double now, Effects effects) {
    Exchange exchange = running;
    if (exchange == null) {
      return false;
    }
    owner.advance(
        now,
        effects,
        (call, sum, values) -> {
          if (call.place().exchange() == exchange.number) {
            DirectShare share = share(exchange, sum, values.segment());
            call.receivers().forEach(receiver -> effects.send(receiver, share.retain()));
            received(share, now, effects);
          }
        });
    long awaited =
        IntStream.range(0, exchange.slices())
            .filter(slice ->
                !exchange.has(slice) && group.isLive(exchange.partition.owners().get(slice)))
            .count();
    if (awaited > 0 && !overdue) {
      if (!hasHalf && exchange.arrivedFromMembers() >= awaited) {
        hasHalf = true;
        effects.setTimer(TIMER, DirectPlan.afterHalf(now - exchange.beganAt, slack));
      }
      return false;
    }
    effects.cancelTimer(TIMER);
    running = null;
    exchange.giveUpMissing();
    outlined.complete(steps, exchange::addPushes, effects);
    changed.accept(exchange.difference(), exchange.values());
    exchange.ended();
    judge(exchange, now);
    recent.add(exchange);
    while (recent.size() > KEPT_EXCHANGES
        || (recent.size() > 2
            && recent.stream().mapToLong(kept -> kept.format.bytes()).sum() > length)) {
      recent.remove().close();
    }
    return true;
  }

  private void judge(Exchange exchange, double now) {
    DirectPlan.Times times = exchange.times();
    if (times != null) {
      plan.exchanged(times);
      outlined.exchanged(times.whole());
    }

    for (int term = 0; term < exchange.terms.size(); term++) {
      Source push = exchange.terms.get(term).source();
      settle(exchange.terms.get(term), exchange.slices(), exchange.lost(term));
      tookPart(push.sender(), !exchange.wasLate(term), now);
    }
    for (int slice = 0; slice < exchange.slices(); slice++) {
      PeerId owner = exchange.partition.owners().get(slice);
      if (exchange.has(slice)) {
        plan.summed(owner, exchange.isComplete(slice), now);
      } else if (group.isLive(owner)) {
        plan.failed(owner, now);
      }
    }
    if (times != null && !announced) {
      announced = true;
      notes.add("the members exchange their updates directly, which spares the coordinator's line");
    }
    if (!plan.isDirect()) {
      announced = false;
      notes.add(
          "all updates go through the coordinator, whose line is wide enough to be the faster way");
    }
  }

  /** The format for the pushes after the exchange that has just ended. */
  public PushFormat next() {
    return after(recent.getLast().format, recent.getLast().format);
  }

  /** The format for a member that is answered between exchanges; null if it has not pushed yet. */
  public @Nullable PushFormat next(PeerId member) {
    Cut cut = isMember(member) ? cuts.get(member) : null;
    if (cut == null) {
      return null;
    }
    Exchange latest = running != null ? running : recent.peekLast();
    return after(cut.format(), latest == null ? cut.format() : latest.format);
  }

  private static PushFormat after(Format pushed, Format usual) {
    return new PushFormat(usual.level(), pushed.turn() + 1L);
  }

  /** Call this when the members' parameters have changed other than by an exchange. */
  public void forgetExchanges() {
    recent.forEach(Exchange::close);
    recent.clear();
  }

  /** Records that the server sends the worker parameters, not just the names of sums. */
  public void fetches(PeerId worker) {
    group.fetches(worker, exchanges);
  }

  /**
   * Removes a member that has fallen too far behind to be sent the sums.
   *
   * @param missed the number of latest exchanges that the worker lacks
   * @return the changes of those exchanges; empty if they are no longer kept
   */
  public List<PackedVector> leaveBehind(PeerId worker, long missed, double now) {
    if (missed > recent.size()) {
      return List.of();
    }
    if (isMember(worker)) {
      plan.fellBehind(worker, now);
      notes.add(leaves(worker));
    }
    return recent.stream().skip(recent.size() - missed).map(Exchange::values).toList();
  }

  private static String leaves(PeerId member) {
    return member
        + " goes through the coordinator for a while, because it cannot keep up with the direct"
        + " exchange";
  }

  /** Sends the orders and receipts that must precede an answer to that worker. */
  public void beforeAnswer(PeerId to, Effects effects) {
    group.beforeAnswer(to, self, effects);
    heldBack.told(to);
  }

  /**
   * The names of the sums that replace the values in an answer.
   *
   * @param missed the number of latest exchanges that the worker lacks
   * @return null unless the sums of all those exchanges were sent to the worker
   */
  public @Nullable NamedSums naming(PeerId to, long missed) {
    List<Exchange> named = recent.stream().skip(Math.max(0, recent.size() - missed)).toList();
    if (named.size() < missed
        || !group.isLive(to)
        || !named.stream().allMatch(exchange -> exchange.receivers.contains(to))) {
      return null;
    }
    // An answer must name at least one change, so a zero change stands in.
    List<Change> changes =
        named.isEmpty()
            ? List.of(new Change(0, formats.smallest().number(), 1, new BitSet()))
            : named.stream().map(Exchange::describe).toList();
    double patience = plan.patience(named.isEmpty() ? 0 : named.getLast().format.bits(), slack);
    return new NamedSums(
        changes,
        patience,
        changes.stream().mapToDouble(change -> formats.numbered(change.format()).share()).sum());
  }

  /** Returns the messages for the user since the last call. */
  public List<String> takeNotes() {
    List<String> all = List.copyOf(notes);
    notes.clear();
    return all;
  }

  public void close() {
    owner.clear();
    forgetExchanges();
    if (running != null) {
      running.ended();
      running.close();
      running = null;
    }
  }
}
