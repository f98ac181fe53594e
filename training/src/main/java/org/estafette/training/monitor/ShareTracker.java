package org.estafette.training.monitor;

import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import org.estafette.algorithm.Assignment;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.Refusal;
import org.estafette.algorithm.RoundReport;
import org.estafette.training.monitor.MachineStatistics.Role;
import org.estafette.training.record.PlainText;
import org.estafette.training.record.WorkerMachine;
import org.estafette.training.record.summary.AnswerShares;
import org.jspecify.annotations.Nullable;

/** Follows the role and the answers of each machine in a run with rewards. Thread-safe. */
final class ShareTracker {
  /** Machines that come or go together are announced together. */
  private static final double SETTLING_SECONDS = 5;

  /** Nodes choose their names, so further ones share a row. */
  private static final int MOST_MACHINES = 1024;

  /** A push that is refused for these is not that of the worker's open round. */
  private static final Set<Refusal> STRAY =
      EnumSet.of(Refusal.DUPLICATE, Refusal.WRONG_RUN, Refusal.OLD_EPOCH, Refusal.OLD_INCARNATION);

  private static final class Worker {
    final MachineStatistics machine;
    AnswerRate rate = new AnswerRate();
    @Nullable Assignment round;

    Role role = Role.TRAINS;
    String reason = "";

    Worker(MachineStatistics machine) {
      this.machine = machine;
    }
  }

  private final int answersPerStep;
  private final WorkerMachines hosts;
  private final RoundShares roundShares;
  private final Map<String, MachineStatistics> machines = new TreeMap<>(LiveRun.BY_SLOT);
  private final Map<PeerId, Worker> workers = new TreeMap<>();

  /** By slot, since a quarantine outlasts a worker's restart. */
  private final Map<PeerId, String> quarantines = new HashMap<>();

  private Map<String, Role> roles = Map.of();
  private Map<String, Role> announced = Map.of();
  private double changedAt;
  private double appliedAt;
  private boolean ended;

  ShareTracker(int answersPerStep, WorkerMachines hosts, RoundShares roundShares) {
    this.roundShares = roundShares;
    this.answersPerStep = answersPerStep;
    this.hosts = hosts;
  }

  synchronized void decided(double at, Decision decision) {
    switch (decision) {
      case Decision.Joined j -> present(j.worker());
      case Decision.Assigned a -> worker(a.worker()).ifPresent(w -> w.round = a.assignment());
      case Decision.Applied a ->
          applied(at, a.header().sender(), a.header().round(), a.report(), a.staleness());
      case Decision.Mixed m -> applied(at, m.worker(), m.round(), m.report(), 0);
      case Decision.Refused r -> worker(r.header().sender()).ifPresent(w -> refused(at, w, r));
      case Decision.Wasted d ->
          worker(d.worker())
              .ifPresent(w ->
                  w.machine.drop(
                      answers(d.steps(), roundShares.of(d.worker(), d.round())), "abandoned"));
      case Decision.Left l when !ended -> left(l.worker(), l.stepsLost());
      case Decision.Quarantined q -> quarantines.put(q.worker(), q.reason().key());
      case Decision.Released r -> quarantines.remove(r.worker());
      case Decision.Finished _ -> end();
      default -> {}
    }
  }

  /** A worker takes part. A subserver is none: it only passes on its workers' steps. */
  synchronized void present(PeerId id) {
    if (!id.isSubserver()) {
      left(id, 0);
      Worker worker = new Worker(machineOf(id));
      worker.machine.joined();
      workers.put(id, worker);
    }
  }

  synchronized void failed(String host, String why) {
    machine(PlainText.line(host, PlainText.NAME)).failed(PlainText.line(why, PlainText.REASON));
  }

  /** Keeps the roles as they are, although all workers will leave now. */
  synchronized void end() {
    ended = true;
  }

  synchronized void forget(PeerId id) {
    quarantines.remove(id);
  }

  private void left(PeerId id, int stepsLost) {
    Worker worker = workers.remove(id);
    if (worker != null) {
      worker.machine.drop(answers(stepsLost, roundShares.latest(id)), "lost");
      worker.machine.left();
    }
  }

  private void applied(double at, PeerId id, long round, RoundReport report, long staleness) {
    if (id.isSubserver()) {
      return;
    }
    appliedAt = at;
    long answers = answers(report.steps(), roundShares.of(id, round));
    machineOf(id).applied(answers, report.seconds(), staleness);
    worker(id)
        .ifPresent(w -> {
          w.round = null;
          w.rate.pushed(at, report.steps(), answers, report.seconds());
        });
  }

  private void refused(double at, Worker worker, Decision.Refused push) {
    Assignment round = worker.round;
    if (round != null && round.round() == push.header().round() && !STRAY.contains(push.reason())) {
      worker.round = null;
      worker.machine.drop(
          answers(round.order().steps(), round.order().share()), push.reason().key());
      worker.rate.pushed(at, round.order().steps(), 0, 0);
    }
  }

  private long answers(int steps, double share) {
    return steps * Math.round(share * answersPerStep);
  }

  private Optional<Worker> worker(PeerId id) {
    return Optional.ofNullable(workers.get(id));
  }

  private MachineStatistics machineOf(PeerId id) {
    WorkerMachine host = hosts.machine(id);
    return machine(host == null ? id.toString() : host.host());
  }

  private MachineStatistics machine(String name) {
    boolean fits = machines.size() < MOST_MACHINES || machines.containsKey(name);
    return machines.computeIfAbsent(fits ? name : "others", MachineStatistics::new);
  }

  /**
   * Updates the roles. Once after each change, when the new rates are known, it returns the shares
   * by those rates.
   */
  synchronized Optional<AnswerShares> review(double at, Function<PeerId, String> whyUnused) {
    if (ended) {
      return Optional.empty();
    }
    Map<String, Role> now = assignRoles(whyUnused);
    if (!now.equals(roles)) {
      roles = now;
      changedAt = at;
      workers.values().forEach(w -> w.rate = new AnswerRate());
    }
    List<Worker> training = workers.values().stream().filter(w -> w.role == Role.TRAINS).toList();
    if (roles.size() < 2
        || roles.equals(announced)
        || at - changedAt < SETTLING_SECONDS
        || training.isEmpty()
        || !training.stream().allMatch(w -> w.rate.isKnown())) {
      return Optional.empty();
    }
    announced = roles;
    AnswerShares shares =
        shares(sum(training, AnswerRate::inRun), 1, sum(training, AnswerRate::alone));
    boolean several = roles.values().stream().filter(Role.TRAINS::equals).count() > 1;
    return Optional.of(several ? shares : new AnswerShares(shares.machines(), null));
  }

  private Map<String, Role> assignRoles(Function<PeerId, String> whyUnused) {
    workers.forEach((id, w) -> {
      String quarantine = quarantines.get(id);
      w.reason = quarantine != null ? quarantine : whyUnused.apply(id);
      w.role =
          quarantine != null ? Role.QUARANTINED : w.reason.isEmpty() ? Role.TRAINS : Role.WAITS;
    });
    workers.values().stream()
        .sorted(Comparator.comparing((Worker w) -> w.role).reversed())
        .forEach(w -> w.machine.become(w.role, w.reason));
    return machines.values().stream()
        .collect(Collectors.toMap(m -> m.name, MachineStatistics::role));
  }

  private static ToDoubleFunction<MachineStatistics> sum(
      List<Worker> workers, ToDoubleFunction<AnswerRate> rate) {
    Map<String, Double> sums = new HashMap<>();
    workers.forEach(w -> sums.merge(w.machine.name, rate.applyAsDouble(w.rate), Double::sum));
    return machine -> sums.getOrDefault(machine.name, 0.0);
  }

  /** The shares of all answers since the first round was assigned at that time. */
  synchronized AnswerShares total(double beganAt) {
    return shares(m -> (double) m.answers(), appliedAt - beganAt, MachineStatistics::rateAlone);
  }

  private AnswerShares shares(
      ToDoubleFunction<MachineStatistics> answers,
      double seconds,
      ToDoubleFunction<MachineStatistics> rateAlone) {
    List<MachineStatistics> ranked =
        machines.values().stream().sorted(Comparator.comparingDouble(answers).reversed()).toList();
    double all = ranked.stream().mapToDouble(answers).sum();
    double relative =
        ranked.size() < 2 ? 0 : all / seconds / rateAlone.applyAsDouble(ranked.getFirst());
    return new AnswerShares(
        ranked.stream().map(m -> m.status(all > 0 ? answers.applyAsDouble(m) / all : 0)).toList(),
        relative > 0 && Double.isFinite(relative) ? (Double) relative : null);
  }
}
