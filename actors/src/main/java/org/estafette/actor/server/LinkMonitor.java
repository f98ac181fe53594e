package org.estafette.actor.server;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;
import org.estafette.actor.control.RegisteredWorker;
import org.estafette.actor.protocol.ServerMessage;
import org.estafette.actor.protocol.WorkerMessage;
import org.estafette.algorithm.PeerId;
import org.estafette.training.monitor.Line;
import org.estafette.training.monitor.LiveRun;
import org.estafette.training.monitor.WorkerMachines;
import org.estafette.training.record.summary.WorkerLink;
import org.jspecify.annotations.Nullable;

/**
 * Measures the round trip to each worker with control messages, which members and guests get alike,
 * and adds up the bytes that the workers report.
 */
final class LinkMonitor {
  static final Duration INTERVAL = Duration.ofSeconds(2);

  /**
   * A message may wait while an actor is busy, at either end. That only ever adds time, so the
   * shortest of a few round trips is that of the link.
   */
  private static final int SAMPLES = 5;

  private final WorkerMachines machines;
  private final LiveRun live;
  private final LongSupplier nanos;
  private final Map<PeerId, Link> links = new HashMap<>();
  private final LineProbes probes;

  /**
   * @param before the traffic of the worker's earlier incarnations
   */
  private record Link(RegisteredWorker worker, WorkerLink before, Deque<Double> roundTrips) {}

  /** What each worker's machine adds to an exchange. */
  private final Map<RegisteredWorker, Line.End> ends = new HashMap<>();

  LinkMonitor(WorkerMachines machines, LiveRun live, LineProbes probes, LongSupplier nanos) {
    this.probes = probes;
    this.machines = machines;
    this.live = live;
    this.nanos = nanos;
  }

  void joined(RegisteredWorker worker) {
    WorkerLink known = machines.link(worker.id());
    WorkerLink before = known == null ? new WorkerLink(null, 0, 0, null) : known;
    links.put(worker.id(), new Link(worker, before, new ArrayDeque<>()));
    ping(worker, "", null, 0);
  }

  void left(RegisteredWorker worker) {
    ends.remove(worker);
    links.computeIfPresent(worker.id(), (id, link) -> link.worker().equals(worker) ? null : link);
  }

  void pingAll() {
    pingAll(_ -> "", _ -> 0, List.of());
  }

  /**
   * Pings all workers, and tells the unused ones why the run goes on without them.
   *
   * @param roundToEnd see {@link WorkerMessage.Ping}
   * @param slow the workers whose links are worth a probe
   */
  void pingAll(
      Function<PeerId, String> whyUnused, ToLongFunction<PeerId> roundToEnd, List<PeerId> slow) {
    PeerId probed =
        probes.next(slow.stream().filter(id -> !isBeside(id)).toList(), nanos.getAsLong() / 1e9);
    links.forEach((id, link) ->
        ping(
            link.worker(),
            whyUnused.apply(id),
            id.equals(probed) ? probes.padding() : null,
            roundToEnd.applyAsLong(id)));
  }

  private void ping(
      RegisteredWorker worker, String whyUnused, @Nullable String padding, long roundToEnd) {
    worker.tell(
        new WorkerMessage.Ping(
            nanos.getAsLong(), whyUnused.isEmpty() ? null : whyUnused, padding, roundToEnd));
  }

  /** The worker's link; null until it has been probed. */
  @Nullable Line line(PeerId worker) {
    return isBeside(worker) ? Line.NONE : links.containsKey(worker) ? probes.line(worker) : null;
  }

  private boolean isBeside(PeerId worker) {
    Link link = links.get(worker);
    return link != null && link.worker().isBeside();
  }

  /** Null unless the worker has said what its machine adds to an exchange. */
  Line.@Nullable End end(PeerId worker) {
    Link link = links.get(worker);
    return link == null ? null : ends.get(link.worker());
  }

  void on(ServerMessage.LinkReport m) {
    Link link = m.slot() < 0 ? null : links.get(PeerId.worker(m.slot()));
    if (link == null || link.worker().incarnation() != m.incarnation()) {
      return;
    }
    if (m.end() != null) {
      ends.put(link.worker(), m.end());
    }
    Deque<Double> roundTrips = link.roundTrips();
    Long ping = m.ping();
    if (ping != null && m.padding() != null) {
      double plain = roundTrips.isEmpty() ? 0 : Collections.min(roundTrips);
      probes.returned(link.worker().id(), (nanos.getAsLong() - ping) / 1e9 - plain);
    } else if (ping != null) {
      roundTrips.addLast(Math.max(0, nanos.getAsLong() - ping) / 1e9);
      probes.pinged(link.worker().id(), roundTrips.getLast());
      if (roundTrips.size() > SAMPLES) {
        roundTrips.removeFirst();
      }
    }
    WorkerLink now =
        new WorkerLink(
            roundTrips.isEmpty() ? null : Collections.min(roundTrips),
            link.before().sentBytes() + m.sentBytes(),
            link.before().receivedBytes() + m.receivedBytes(),
            m.codec() == null ? link.before().codec() : m.codec());
    machines.measured(link.worker().id(), now);
    live.link(link.worker().id().toString(), now);
  }
}
