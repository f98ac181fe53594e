package org.estafette.algorithm.server.encoding;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.estafette.algorithm.Assignment;
import org.estafette.algorithm.Effects;
import org.estafette.algorithm.Event;
import org.estafette.algorithm.GlobalModel;
import org.estafette.algorithm.Outcome;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.PushFormat;
import org.estafette.algorithm.codec.EncodedVector;
import org.estafette.algorithm.scheduler.Transfer;
import org.estafette.algorithm.server.HeldBack;
import org.estafette.algorithm.server.Server;
import org.estafette.algorithm.server.ServerSchedule;
import org.estafette.algorithm.server.direct.DirectRounds;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Lease;
import org.estafette.memory.PackedVector;
import org.jspecify.annotations.Nullable;

/**
 * The answers to the workers that exchange directly. These share one {@link SentModel}, which only
 * their exchanges change. The answers at the end of a round wait for the exchange that carries its
 * pushes.
 */
final class GroupAnswers {

  private static final String BEGIN = "exchange";

  /**
   * In an answer that waits. The server would have to copy its parameters if they stayed in use.
   */
  private static final Lease NOTHING = Lease.unpooled(Float32Vector.allocate(1));

  final DirectRounds rounds;

  private final Server server;
  private final Receivers receivers;

  /** For the next exchange, and for the one that is running. */
  private final List<Answer> queued = new ArrayList<>();

  private final List<Answer> awaiting = new ArrayList<>();

  /** That of the members, or of those who would be the first. */
  private @Nullable SentModel model;

  private int wanted;

  /**
   * @param server whose answers these are
   */
  GroupAnswers(DirectRounds rounds, Server server, Receivers receivers) {
    this.rounds = rounds;
    this.server = server;
    this.receivers = receivers;
  }

  /** Decides anew who the members are. */
  void regroup(double now, Effects effects) {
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
        && rounds.wants(worker, now);
  }

  /** A member whose steps are done still sums its slice of the others' last pushes. */
  boolean staysToTheEnd(PeerId worker) {
    return rounds.isMember(worker) && new HeldBack(server).inLastRounds();
  }

  /** Lets the rules compare the two ways, once in a round. */
  void review(double now) {
    rounds.review(() -> server.exchangeTimes().ofWorkers(), now);
  }

  /** Whether only exchanges may change these parameters. */
  boolean owns(SentModel known) {
    return rounds.isActive() && known.equals(model);
  }

  /**
   * The parameters that the worker should be brought to, so that it can be a member; null for none.
   */
  @Nullable SentModel toJoin(Answer answer, double now) {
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
   * Takes over an answer that has to wait, and says whether it is one.
   *
   * @param endsRound whether the server has just ended a round
   */
  boolean holds(Answer answer, boolean endsRound) {
    GlobalModel message = answer.model();
    if (replacesHeld(queued, answer) || replacesHeld(awaiting, answer)) {
      return true;
    }
    if (!(endsRound || rounds.isStalledFor(answer.to()))
        || !rounds.canAnswer(answer.to())
        || (message.assignment() == null && staysToTheEnd(answer.to()))
        || !(message.outcome() instanceof Outcome.Applied)
        || message.answers() == answer.receiver().request) {
      return false;
    }

    queued.add(new Answer(answer.to(), answer.receiver(), answer.with(NOTHING)));
    return true;
  }

  /** A second answer to a push only matters if it has a round, and the first had none. */
  private boolean replacesHeld(List<Answer> held, Answer answer) {
    for (int i = 0; i < held.size(); i++) {
      Answer first = held.get(i);
      if (first.receiver().equals(answer.receiver())
          && first.model().answers() == answer.model().answers()) {
        if (first.model().assignment() == null && answer.model().assignment() != null) {
          held.set(i, new Answer(answer.to(), answer.receiver(), answer.with(NOTHING)));
        } else {
          rounds.askedAgain();
          answer.model().discard();
        }
        return true;
      }
    }
    return false;
  }

  /** Takes over an event that the server within must not see, and says whether it was one. */
  boolean takes(Event event, Effects effects) {
    return (event instanceof Event.TimerFired e && e.timer().equals(BEGIN))
        || rounds.takes(event, effects);
  }

  /**
   * Ends the exchange that is complete, or begins one that is due.
   *
   * @param send encodes and sends an answer that need not wait any longer
   */
  void advance(double now, Effects effects, Consumer<Answer> send) {
    if (rounds.advance(new Changed(effects), now, effects)) {
      awaiting.replaceAll(inOneFormat(awaiting));
      // Those that leave the group now still get the sums by their names.
      regroupAndRelease(awaiting, now, effects, send);
      if (!queued.isEmpty() || hasLastPushes()) {
        effects.setTimer(BEGIN, 0); // Between two events, the server can be saved.
      }
    } else if (!rounds.isRunning() && !queued.isEmpty()) {
      List<PeerId> waiting = queued.stream().map(Answer::to).filter(rounds::canAnswer).toList();
      if (waiting.isEmpty() || model == null) {
        regroupAndRelease(queued, now, effects, send);
      } else {
        rounds.begin(
            waiting,
            (Float32Vector) server.parameters(),
            (Float32Vector) model.parameters().vector(),
            now,
            effects);
        awaiting.addAll(queued);
        queued.clear();
      }
    } else if (!rounds.isRunning() && model != null && hasLastPushes()) {
      rounds.beginForLeftOver(
          (Float32Vector) server.parameters(),
          (Float32Vector) model.parameters().vector(),
          now,
          effects);
    }
  }

  /** The members' last pushes share one exchange, which begins when none of them has a round. */
  private boolean hasLastPushes() {
    return !rounds.leftOver().isEmpty()
        && receivers.byWorker.entrySet().stream()
            .noneMatch(e -> rounds.isMember(e.getKey()) && e.getValue().turn != Receiver.NO_ROUND);
  }

  /**
   * An exchange carries only pushes of one form, so all get the bits that most are asked for, and
   * the next turn.
   */
  private UnaryOperator<Answer> inOneFormat(List<Answer> answers) {
    List<Double> asked =
        answers.stream()
            .map(answer -> answer.model().assignment())
            .map(next -> next == null ? null : next.format())
            .filter(format -> format != null && format.bits() > 0 && !format.whole())
            .map(PushFormat::bits)
            .sorted()
            .toList();
    PushFormat next = rounds.next();
    PushFormat format =
        asked.isEmpty() ? next : new PushFormat(asked.get((asked.size() - 1) / 2), next.turn());
    return answer -> answer.asking(format);
  }

  /**
   * Has a member that is answered between two exchanges keep to the others' bits, and to its own
   * turns.
   */
  Answer between(Answer answer) {
    PushFormat format = rounds.next(answer.to());
    return format == null ? unlessMember(answer) : answer.asking(format);
  }

  /**
   * The server takes any fragment for a quarter, so it would misjudge the link of a worker that
   * sent it halves.
   */
  private Answer unlessMember(Answer answer) {
    Assignment next = answer.model().assignment();
    PushFormat format = next == null ? null : next.format();
    boolean halves = format != null && format.bits() > Transfer.FEWEST_BITS && format.bits() < 1;
    return halves && format != null && !rounds.isMember(answer.to())
        ? answer.asking(new PushFormat(Transfer.FEWEST_BITS, format.turn()))
        : answer;
  }

  private void regroupAndRelease(
      List<Answer> answers, double now, Effects effects, Consumer<Answer> send) {
    regroup(now, effects);
    for (Answer answer : answers) {
      SentModel known = answer.receiver().known;
      // A worker that has asked for something else meanwhile has been answered.
      if (known != null && answer.receiver().request < answer.model().answers()) {
        send.accept(
            unlessMember(
                new Answer(
                    answer.to(), answer.receiver(), answer.with(known.parameters().retain()))));
      }
    }
    answers.clear();
  }

  /** Whether accepted pushes have yet to reach the model. */
  boolean isBusy() {
    return rounds.isRunning() || !queued.isEmpty();
  }

  private final class Changed implements DirectRounds.Model {

    private final Effects effects;

    Changed(Effects effects) {
      this.effects = effects;
    }

    @Override
    public Float32Vector toChange() {
      return (Float32Vector) ServerSchedule.parametersToChange(server, effects);
    }

    @Override
    public void changed(EncodedVector.Payload difference, PackedVector values) {
      if (model != null && receivers.models().contains(model)) {
        model.add(difference, values, effects::lease);
      } else {
        difference.memory().close();
      }
    }
  }
}
