package org.estafette.algorithm.server.encoding;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.estafette.algorithm.Effects;
import org.estafette.algorithm.Event;
import org.estafette.algorithm.GlobalModel;
import org.estafette.algorithm.Level;
import org.estafette.algorithm.MergedPush;
import org.estafette.algorithm.NamedSums;
import org.estafette.algorithm.Outcome;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.PseudoGradient;
import org.estafette.algorithm.Pull;
import org.estafette.algorithm.PushFormat;
import org.estafette.algorithm.codec.EncodedVector;
import org.estafette.algorithm.codec.PushEncoder;
import org.estafette.algorithm.server.HeldBack;
import org.estafette.algorithm.server.Server;
import org.estafette.algorithm.server.ServerSchedule;
import org.estafette.algorithm.server.direct.DirectRounds;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Lease;
import org.estafette.memory.PackedVector;
import org.jspecify.annotations.Nullable;

/**
 * The route of the {@linkplain org.estafette.algorithm.server.direct direct exchange}. Its members
 * share one {@link SentModel}, which only their exchanges change. The answers at the end of a round
 * wait for the exchange that carries its pushes.
 *
 * <p>A worker that has other parameters gets the difference in 4 bits, and then counts as having
 * the same. Rounding loses about a tenth of that difference, which spans only a few rounds. The
 * error only moves the point at which that worker takes its gradients.
 */
final class DirectRoute implements Route {

  private static final String BEGIN = "exchange";

  private final DirectRounds rounds;
  private final AnswerEncoder encoder;

  private final Server server;
  private final Receivers receivers;

  /** The answers that wait for the next exchange, and below those that wait for the running one. */
  private final List<Answer> queued = new ArrayList<>();

  private final List<Answer> awaiting = new ArrayList<>();

  /** The parameters of the members, or of the workers that would become the first members. */
  private @Nullable SentModel model;

  private int wanted;
  private double latest;

  DirectRoute(DirectRounds rounds, Server server, Receivers receivers, AnswerEncoder encoder) {
    this.encoder = encoder;
    this.rounds = rounds;
    this.server = server;
    this.receivers = receivers;
  }

  private void regroup(double now, Effects effects) {
    Map<SentModel, List<PeerId>> able = new LinkedHashMap<>();
    receivers.byWorker.forEach((worker, receiver) -> {
      if (receiver.known != null && isWanted(worker, receiver, now)) {
        able.computeIfAbsent(receiver.known, _ -> new ArrayList<>()).add(worker);
      }
    });
    wanted = able.values().stream().mapToInt(List::size).sum();
    if (!rounds.isActive()) {
      model =
          able.entrySet().stream()
              .max(Comparator.comparingInt(e -> e.getValue().size()))
              .map(Map.Entry::getKey)
              .orElse(null);
      rounds.forgetExchanges();
    }
    rounds.regroup(able.getOrDefault(model, List.of()), now, effects);
  }

  private boolean isWanted(PeerId worker, Receiver receiver, double now) {
    return receiver.direct
        && (receiver.turn != Receiver.NO_ROUND || staysToTheEnd(worker))
        && !ServerSchedule.follows(server, worker)
        && rounds.wants(worker, now);
  }

  /**
   * A worker on a fast link that only follows the others' long rounds pushes to the server, whose
   * part of an exchange carries the push. An earlier answer would lack the members' pushes.
   */
  @Override
  public boolean awaitsSums(PeerId worker) {
    return rounds.isActive() && ServerSchedule.follows(server, worker);
  }

  /** A member whose steps are done still sums its slice of the others' last pushes. */
  @Override
  public boolean staysToTheEnd(PeerId worker) {
    return rounds.isMember(worker) && new HeldBack(server).inLastRounds();
  }

  /** Whether these are the members' parameters, which only exchanges may change. */
  private boolean owns(SentModel known) {
    return rounds.isActive() && known.equals(model);
  }

  /** The members' parameters, if the worker should get them in order to join; otherwise null. */
  private @Nullable SentModel toJoin(Answer answer, double now) {
    boolean joins =
        wanted > 1
            && rounds.isChosen()
            && model != null
            && !model.equals(answer.receiver().known)
            && receivers.models().contains(model)
            && isWanted(answer.to(), answer.receiver(), now);
    return joins ? model : null;
  }

  /**
   * Queues an answer if it has to wait for an exchange, and returns whether it did.
   *
   * @param endsRound whether the server has just ended a round that gets an exchange
   */
  private boolean holds(Answer answer, boolean endsRound) {
    GlobalModel message = answer.model();
    if (replacesHeld(queued, answer) || replacesHeld(awaiting, answer)) {
      return true;
    }
    if (!(endsRound || rounds.isStalledFor(answer.to()))
        || !(rounds.canAnswer(answer.to())
            || (awaitsSums(answer.to()) && message.assignment() != null))
        || (message.assignment() == null && staysToTheEnd(answer.to()))
        || !(message.outcome() instanceof Outcome.Applied)
        || message.answers() == answer.receiver().request) {
      return false;
    }

    queued.add(answer.waiting());
    return true;
  }

  /** Handles a second answer to a push. It replaces the held one only if it adds a round. */
  private boolean replacesHeld(List<Answer> held, Answer answer) {
    for (int i = 0; i < held.size(); i++) {
      Answer first = held.get(i);
      if (first.receiver().equals(answer.receiver())
          && first.model().answers() == answer.model().answers()) {
        if (first.model().assignment() == null && answer.model().assignment() != null) {
          held.set(i, answer.waiting());
        } else {
          rounds.askedAgain(latest);
          answer.model().discard();
        }
        return true;
      }
    }
    return false;
  }

  @Override
  public @Nullable Event forServer(Event event, Effects effects) {
    latest = event.at();
    if (event instanceof Event.Started e) {
      rounds.started(e.view().generation());
    }
    boolean own =
        (event instanceof Event.TimerFired e && e.timer().equals(BEGIN))
            || rounds.takes(event, effects);
    return own ? null : outlined(event);
  }

  /** The event without pushes whose outlines are damaged; null if nothing is left of it. */
  private @Nullable Event outlined(Event event) {
    List<PseudoGradient> pushes =
        switch (event) {
          case Event.Received(PseudoGradient push, double _) -> List.of(push);
          case Event.Received(MergedPush merged, double _) -> merged.members();
          default -> List.of();
        };
    if (pushes.isEmpty()) {
      return event;
    }

    List<PseudoGradient> sound =
        pushes.stream().map(rounds::pushed).filter(Objects::nonNull).toList();
    return sound.isEmpty()
        ? null
        : new Event.Received(
            sound.size() == 1 ? sound.getFirst() : new MergedPush(sound), event.at());
  }

  @Override
  public boolean pulled(Pull pull) {
    return rounds.pulled(pull);
  }

  @Override
  public boolean hasOffered(PeerId worker) {
    return rounds.hasOffered(worker);
  }

  @Override
  public void retain(Set<PeerId> live) {
    rounds.retain(live);
  }

  @Override
  public void beforeAnswer(PeerId to, Effects effects) {
    rounds.beforeAnswer(to, effects);
  }

  @Override
  public boolean takeSettled() {
    return rounds.takeSettled();
  }

  @Override
  public boolean isExchanging() {
    return rounds.isRunning();
  }

  @Override
  public double load(PeerId worker) {
    return rounds.load(worker);
  }

  @Override
  public List<String> takeNotes() {
    return rounds.takeNotes();
  }

  @Override
  public void close() {
    rounds.close();
  }

  @Override
  public List<Answer> due(List<Answer> answers, boolean endsRound, double now, Effects effects) {
    if (endsRound) {
      // Once in each round, the plan compares the direct route with that through the server.
      rounds.review(() -> server.exchangeTimes().ofWorkers(), now);
    }
    regroup(now, effects);
    List<Answer> due = new ArrayList<>(answers);
    boolean exchanges = endsRound && rounds.isWorthAnExchange(answers.size() + queued.size());
    due.removeIf(answer -> holds(answer, exchanges));
    due.replaceAll(this::between);
    return due;
  }

  @Override
  public void sends(Answer answer, GlobalModel encoded, double now, Effects effects) {
    if (answer.receiver().direct) {
      if (encoded.sums() == null) {
        rounds.fetches(answer.to());
      }
      regroup(now, effects); // The worker's next push depends on the parameters that it has now.
    }
  }

  /** Answers a worker that has the members' parameters, or is to get them. */
  @Override
  public @Nullable GlobalModel encode(Answer answer, SentModel known, long base, boolean woken) {
    Receiver receiver = answer.receiver();
    long missed = known.position() - receiver.position;
    boolean member = rounds.isMember(answer.to());
    if (owns(known) && (member || missed > 0)) {
      NamedSums names = rounds.naming(answer.to(), missed);
      List<PackedVector> lacking =
          names == null ? rounds.leaveBehind(answer.to(), missed, latest) : List.of();
      if (!lacking.isEmpty()) {
        // The missed changes would take as long to send as they took to miss, so the worker leaves
        // the group with the parameters that it has.
        receivers.setKnown(receiver, known.before(lacking, encoder::lease));
        return null;
      }
      receiver.misfits = member ? 0 : AnswerEncoder.MOST_MISFITS;
      if (names == null) {
        return encoder.since(receiver.position, base, answer, known);
      }
      GlobalModel sent = answer.naming(names, base);
      receivers.setKnown(receiver, known);
      return sent;
    }
    SentModel common = woken || missed > 0 ? null : toJoin(answer, latest);
    PushEncoder ofGap = common == null ? null : encoder.forLongGaps();
    if (common == null || ofGap == null) {
      if (owns(known)) {
        receivers.fork(receiver);
      }
      return null;
    }
    SentModel own = receivers.isShared(receiver) ? receivers.fork(receiver) : known;
    Answer joining = new Answer(answer.to(), receiver, answer.with(common.parameters().retain()));
    GlobalModel sent =
        encoder.advance(joining, own, ofGap)
            ? encoder.since(receiver.position, base, joining, own)
            : encoder.whole(joining);
    receivers.setKnown(receiver, common);
    receiver.misfits = 0;
    return sent;
  }

  /** Ends the exchange that is complete, or begins one that is due. */
  @Override
  public void advance(double now, Effects effects, Consumer<Answer> send) {
    if (rounds.advance(
        (difference, values) -> changed(difference, values, effects), now, effects)) {
      awaiting.replaceAll(inOneFormat(awaiting));
      // Workers that leave the group now have the sums, so their answers still only name them.
      regroupAndRelease(awaiting, now, effects, send);
      if (!queued.isEmpty() || hasLastPushes()) {
        effects.setTimer(BEGIN, 0); // Between two events, the server can be saved.
      }
    } else if (!rounds.isRunning() && !queued.isEmpty()) {
      List<PeerId> waiting = queued.stream().map(Answer::to).filter(rounds::canAnswer).toList();
      if (waiting.isEmpty() || model == null) {
        regroupAndRelease(queued, now, effects, send);
      } else {
        rounds.begin(waiting, (Float32Vector) server.parameters(), model.vector(), now, effects);
        awaiting.addAll(queued);
        queued.clear();
      }
    } else if (!rounds.isRunning() && model != null && hasLastPushes()) {
      rounds.beginForLeftOver((Float32Vector) server.parameters(), model.vector(), now, effects);
    }
  }

  /** The members' last pushes share one exchange, which begins when none of them has a round. */
  private boolean hasLastPushes() {
    return !rounds.leftOver().isEmpty()
        && receivers.byWorker.entrySet().stream()
            .noneMatch(e -> rounds.isMember(e.getKey()) && e.getValue().turn != Receiver.NO_ROUND);
  }

  /**
   * An exchange carries pushes of one format, so every member is asked for the median of the
   * planned bits, and for the next fragment.
   */
  private UnaryOperator<Answer> inOneFormat(List<Answer> answers) {
    List<Level> asked =
        answers.stream()
            .map(answer -> answer.model().assignment())
            .map(next -> next == null ? null : next.format())
            .map(format -> format == null || format.whole() ? null : format.level())
            .filter(Objects::nonNull)
            .sorted(Comparator.comparingDouble(Level::perParameter))
            .toList();
    PushFormat next = rounds.next();
    PushFormat format =
        asked.isEmpty() ? next : new PushFormat(asked.get((asked.size() - 1) / 2), next.turn());
    return answer -> answer.asking(format);
  }

  /** A member that is answered between exchanges keeps the group's bits and its own turn. */
  private Answer between(Answer answer) {
    PushFormat format = rounds.next(answer.to());
    return format == null ? answer : answer.asking(format);
  }

  private void regroupAndRelease(
      List<Answer> answers, double now, Effects effects, Consumer<Answer> send) {
    regroup(now, effects);
    for (Answer answer : answers) {
      SentModel known = answer.receiver().known;
      // A worker that has sent a newer request meanwhile has been answered already.
      if (known != null && answer.receiver().request < answer.model().answers()) {
        Lease parameters =
            known.equals(model) || !ServerSchedule.follows(server, answer.to())
                ? known.parameters().retain()
                : current(effects);
        send.accept(new Answer(answer.to(), answer.receiver(), answer.with(parameters)));
      }
    }
    answers.clear();
  }

  /** The server's parameters, as a lease that later pushes do not change. */
  private Lease current(Effects effects) {
    Lease lent = server.lend(server.parameters());
    if (lent != null) {
      return lent;
    }
    Lease copy = effects.lease();
    copy.vector().copyFrom(server.parameters());
    return copy;
  }

  @Override
  public boolean isBusy() {
    return rounds.isRunning() || !queued.isEmpty();
  }

  private void changed(EncodedVector.Payload difference, PackedVector values, Effects effects) {
    if (model != null && receivers.models().contains(model)) {
      model.add(difference, values, effects::lease);
    } else {
      difference.memory().close();
    }
  }
}
