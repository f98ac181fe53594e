package org.estafette.actor.stage;

import akka.actor.typed.ActorRef;
import java.util.List;
import java.util.stream.IntStream;
import org.estafette.actor.protocol.WorkerMessage;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.stage.chain.ChainPlan;
import org.estafette.algorithm.stage.chain.LayerPlacement;
import org.jspecify.annotations.Nullable;

/** A chain from the placing of its layers to the end of its worker. Used by one actor. */
final class RunningChain {
  final int number;
  final ChainPlan plan;
  final LayerPlacement.Chain placed;
  final List<KnownHost> members;
  final DriverLink link;

  /** Null while the stages load their layers. */
  @Nullable ActorRef<WorkerMessage> worker;

  /** Null until the worker has registered. */
  @Nullable PeerId id;

  /** Whether the coordinator has ended it, and has no reason to expect the next one to fail. */
  boolean planned;

  private long progress;
  private int stillSeconds;

  RunningChain(
      int number,
      ChainPlan plan,
      LayerPlacement.Chain placed,
      List<KnownHost> members,
      DriverLink link) {
    this.number = number;
    this.plan = plan;
    this.placed = placed;
    this.members = members;
    this.link = link;
  }

  /** The key of the chain's worker, by which a later chain gets the same slot. */
  String key() {
    return "chain-" + number;
  }

  /** For users, such as "stage 1 (layers 15-29) on laptop". */
  String describe(KnownHost member) {
    int stage = members.indexOf(member);
    return "stage " + stage + " (" + plan.stages().get(stage).layers() + ") on " + member.name();
  }

  /** The members that are not ready yet. */
  List<KnownHost> loading() {
    return members.stream().filter(h -> h.report == null || h.report.chain() != plan.id()).toList();
  }

  /**
   * Counts a second, and returns for how many the driver has waited while nothing has happened. A
   * stage that computes may take as long as it needs, and reports it if it hangs.
   */
  int tick() {
    long sum = link.received();
    boolean working = false;
    for (KnownHost member : members) {
      Signal.Report report = member.report;
      sum += report == null ? 0 : report.progress();
      working |= report != null && report.activity() != Signal.Activity.WAITING;
    }
    stillSeconds = sum == progress && !working && link.receiving() ? stillSeconds + 1 : 0;
    progress = sum;
    return stillSeconds;
  }

  List<StageStatus> status() {
    return IntStream.range(0, plan.size()).mapToObj(this::status).toList();
  }

  private StageStatus status(int stage) {
    LayerPlacement.Share share = placed.shares().get(stage);
    Signal.Report report = members.get(stage).report;
    boolean trains = report != null && report.chain() == plan.id() && !Double.isNaN(report.busy());
    return new StageStatus(
        key(),
        stage,
        members.get(stage).name(),
        share.layers().first(),
        share.layers().end() - 1,
        share.memory(),
        share.recompute(),
        stage == plan.size() - 1 ? null : plan.stages().get(stage).eightBits() ? "8bit" : "float32",
        report != null && trains ? report.busy() : null);
  }
}
