package org.estafette.algorithm.server;

import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.scheduler.Round;
import org.estafette.algorithm.scheduler.Wait;
import org.estafette.algorithm.server.Activity.Gone;
import org.estafette.algorithm.server.Activity.Training;
import org.estafette.algorithm.server.Activity.Unanswered;
import org.estafette.algorithm.server.Activity.Voided;
import org.estafette.algorithm.server.Activity.Waiting;
import org.estafette.memory.Coverage;
import org.estafette.memory.CoverageBytes;
import org.jspecify.annotations.Nullable;

/** Translates between a server's workers and the flat records in which they are stored. */
record SavedWorkers(KnownWorkers workers) {
  /** The records from which another server can take over. */
  List<WorkerRecord> records() {
    return workers.all().stream()
        .map(this::recordOf)
        .collect(Collectors.toCollection(ArrayList::new));
  }

  private WorkerRecord recordOf(KnownWorker w) {
    Coverage coverage = workers.coverage(w);
    return new WorkerRecord(
        w.id().slot(),
        w.receipts.incarnation(),
        w.receipts.lastSequence(),
        w.roundNumber(),
        w.timings.secondsPerStep(),
        w.timings.overhead(),
        w.live(),
        w.waiting(),
        w.isBackup() ? 0 : w.assignedSteps(),
        w.shard(),
        w.timings.sentAt(),
        w.receipts.appliedIncarnation(),
        w.receipts.applied(),
        w.timings.warmingUp(),
        coverage == null || coverage.isAll()
            ? null
            : Base64.getEncoder().encodeToString(CoverageBytes.write(coverage)),
        w.heldBack.state());
  }

  void restore(ServerState saved, int batch) {
    Map<Integer, OpenSteps> held = new HashMap<>();
    saved.open().forEach(open -> held.put(open.slot(), open));
    workers.clear();
    for (WorkerRecord r : saved.workers()) {
      KnownWorker worker = workers.add(PeerId.worker(r.slot()));
      worker.restore(activityOf(r), roundOf(r, held.get(r.slot()), batch, saved.localSteps()));
      worker.skipRoundsTo(r.round());
      worker.receipts.restore(r);
      worker.timings.restore(r);
      if (r.heldBack() != null) {
        worker.heldBack.restore(r.heldBack());
      }
      if (r.coverage() != null) {
        workers.covers(worker, CoverageBytes.read(Base64.getDecoder().decode(r.coverage())));
      } else if (r.applied() != 0) {
        workers.covers(worker, Coverage.ALL);
      }
    }
  }

  private static Activity activityOf(WorkerRecord r) {
    if (r.busySteps() > 0) {
      return new Training(null, null);
    }
    if (!r.live()) {
      return new Gone(null);
    }
    // A live worker that neither waits nor has assigned steps is in a round that will not count.
    return r.waiting() ? new Waiting(null) : Voided.ON_PROBATION;
  }

  private static Round roundOf(WorkerRecord r, @Nullable OpenSteps held, int batch, long done) {
    long start = held == null ? 0 : held.start();
    double share =
        held == null || held.samples() == 0 ? 1 : (double) held.samples() / held.steps() / batch;
    int shard = r.round() > 0 || r.busySteps() > 0 ? r.busyShard() : Round.NO_SHARD;
    int steps = r.busySteps();
    return new Round(
        steps, share, shard, start, 1, Double.NaN, done, r.assignedAt(), false, false, null);
  }

  /** What a simulation needs beyond the {@link #records} to go on bit for bit. */
  List<ScheduleState.Worker> details(CommonRound common) {
    return workers.all().stream().map(w -> detailsOf(w, common)).toList();
  }

  private static ScheduleState.Worker detailsOf(KnownWorker w, CommonRound common) {
    KnownWorker rival = w.rival();
    Round round = w.round();
    return new ScheduleState.Worker(
        w.id().slot(),
        rival == null ? OpenSteps.NOBODY : rival.id().slot(),
        w.participation.aside(),
        w.participation.passedOver(),
        w.link().times.state().lastOverlap(),
        w.link().times.state().overlapSeconds(),
        w.timings.exchange(),
        w.timings.predictable(),
        w.rating.tried,
        w.rating.unused,
        w.rating.wait.at(),
        w.assignedSteps(),
        round.start(),
        round.stride(),
        round.rate(),
        round.doneBefore(),
        round.assignedAt(),
        w.timings.pushedAt(),
        w.isBackup(),
        w.activity().voided() == Voided.OVERTAKEN,
        w.activity().voided() == Voided.ON_PROBATION,
        round.overlaps(),
        w.training() ? round.fixedOrder() : null,
        round.share() == 1 ? null : round.share(),
        w.timings.steps.state(),
        common.isMember(w),
        w.timings.codec.state(),
        common.exists() && !w.training() && w.active() ? round.steps() : null);
  }

  /** Adds a simulation's details to the workers that were just restored. */
  void restoreDetails(List<ScheduleState.Worker> details) {
    for (ScheduleState.Worker d : details) {
      KnownWorker worker = inSlot(d.slot());
      Round round =
          new Round(
              Objects.requireNonNullElse(d.latestSteps(), d.busySteps()),
              Objects.requireNonNullElse(d.share(), 1.0),
              worker.round().shard(),
              d.busyStart(),
              d.busyStride(),
              d.busyRate(),
              d.doneAtAssignment(),
              d.busySince(),
              false,
              d.overlaps(),
              d.order());
      worker.restore(exactActivity(worker, d), round);
      worker.participation.setAside(d.aside());
      worker.participation.passOver(d.passedOver());
      worker.timings.restore(d);
      worker.rating.tried = d.tried();
      worker.rating.unused = d.unused();
      worker.rating.wait = Wait.since(d.slowAt());
    }
    for (ScheduleState.Worker d : details) {
      if (d.repeats()) {
        inSlot(d.slot()).backUp(inSlot(d.rival()));
      }
    }
  }

  private static Activity exactActivity(KnownWorker worker, ScheduleState.Worker d) {
    if (d.busySteps() > 0) {
      return new Training(null, null);
    }
    Voided voided =
        d.overtaken() ? Voided.OVERTAKEN : d.quarantinedRound() ? Voided.ON_PROBATION : null;
    if (!worker.live()) {
      return new Gone(voided);
    }
    if (worker.waiting()) {
      return new Waiting(voided);
    }
    return voided == null ? new Unanswered(null) : voided;
  }

  private KnownWorker inSlot(int slot) {
    return Objects.requireNonNull(workers.find(PeerId.worker(slot)));
  }
}
