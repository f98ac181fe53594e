package org.estafette.actor.cluster;

import static java.util.Map.entry;

import java.util.Map;
import java.util.stream.Collectors;
import org.estafette.actor.protocol.ControlMessage;
import org.estafette.actor.protocol.FileMessage;
import org.estafette.actor.protocol.HostMessage;
import org.estafette.actor.protocol.RunDescription;
import org.estafette.actor.protocol.ServerMessage;
import org.estafette.actor.protocol.WorkerMessage;

/**
 * Stable serialization manifests of the control messages. Akka would use class names, so renaming
 * or moving a class would lock out older nodes. A released name never changes. Those that look like
 * class names date from the first release; give new messages a short name.
 */
final class WireNames {
  private static final Map<String, Class<? extends ControlMessage>> MESSAGES =
      Map.ofEntries(
          entry("org.estafette.actor.node.RunDescription", RunDescription.class),
          // To the server, or to the run actor.
          entry(
              "org.estafette.actor.node.ServerMessage$DescribeRun",
              ServerMessage.DescribeRun.class),
          entry("org.estafette.actor.node.ServerMessage$Died", ServerMessage.Died.class),
          entry(
              "org.estafette.actor.node.ServerMessage$FaultReport",
              ServerMessage.FaultReport.class),
          entry("org.estafette.actor.node.ServerMessage$Goodbye", ServerMessage.Deregister.class),
          entry("org.estafette.actor.node.ServerMessage$Halted", ServerMessage.WorkerPaused.class),
          entry("org.estafette.actor.node.ServerMessage$Hello", ServerMessage.Register.class),
          entry("org.estafette.actor.node.ServerMessage$Mixed", ServerMessage.Mixed.class),
          entry(
              "org.estafette.actor.node.ServerMessage$NeighbourRefused",
              ServerMessage.NeighbourRefused.class),
          entry(
              "org.estafette.actor.node.ServerMessage$NoParameters",
              ServerMessage.NoParameters.class),
          entry(
              "org.estafette.actor.node.ServerMessage$PullRequest",
              ServerMessage.PullRequest.class),
          entry("org.estafette.actor.node.ServerMessage$Rewired", ServerMessage.Rewired.class),
          entry("org.estafette.actor.node.ServerMessage$Wasted", ServerMessage.Wasted.class),
          entry("estafette.Evaluated", ServerMessage.Evaluated.class),
          entry("estafette.WorkerKeys", ServerMessage.Keys.class),
          entry("estafette.ServerKeys", WorkerMessage.Keys.class),
          entry("estafette.Telemetry", ServerMessage.Telemetry.class),
          entry("estafette.OutOfData", ServerMessage.OutOfData.class),
          entry("estafette.LoopBegun", ServerMessage.LoopBegun.class),
          entry("estafette.LoopNoted", WorkerMessage.LoopNoted.class),
          entry("estafette.ScriptPlaced", WorkerMessage.ScriptPlaced.class),
          entry("estafette.WantsToLeave", ServerMessage.WantsToLeave.class),
          entry("estafette.HasParameters", ServerMessage.HasParameters.class),
          entry("estafette.Tried", ServerMessage.Tried.class),
          entry("estafette.ModelReceived", ServerMessage.ModelReceived.class),
          entry("estafette.NodeFailed", ServerMessage.NodeFailed.class),
          entry("estafette.LinkReport", ServerMessage.LinkReport.class),
          entry("estafette.RegionReport", ServerMessage.RegionReport.class),
          // Between hosts and the coordinator.
          entry("estafette.RegisterHost", HostMessage.RegisterHost.class),
          entry("estafette.HostLeft", HostMessage.HostLeft.class),
          entry("estafette.HostLinkFailed", HostMessage.HostLinkFailed.class),
          entry("estafette.HostLinkMeasured", HostMessage.HostLinkMeasured.class),
          entry("estafette.HostFaultReport", HostMessage.HostFaultReport.class),
          entry("estafette.HostRegistered", HostMessage.HostRegistered.class),
          entry("estafette.HostDropped", HostMessage.HostDropped.class),
          entry("estafette.MeasureHostLink", HostMessage.MeasureHostLink.class),
          entry("estafette.InjectHostFault", HostMessage.InjectHostFault.class),
          entry("estafette.HostRunOver", HostMessage.HostRunOver.class),
          // Between a member and the files of the server's node.
          entry("estafette.ReadFile", FileMessage.Read.class),
          entry("estafette.FilePiece", FileMessage.Piece.class),
          // To a worker.
          entry("estafette.RunNamed", WorkerMessage.RunNamed.class),
          entry("estafette.Members", WorkerMessage.Members.class),
          entry("estafette.Replaced", WorkerMessage.Replaced.class),
          entry("estafette.Ping", WorkerMessage.Ping.class),
          entry("estafette.EvaluateCopy", WorkerMessage.EvaluateCopy.class),
          entry("estafette.ModelPromised", WorkerMessage.ModelPromised.class),
          entry("estafette.PrepareScorer", WorkerMessage.PrepareScorer.class),
          entry("estafette.MeasureHeldOut", WorkerMessage.MeasureHeldOut.class),
          entry("estafette.Sampled", ServerMessage.Sampled.class),
          entry("estafette.Graded", WorkerMessage.Graded.class),
          entry("estafette.MoreTokens", WorkerMessage.MoreTokens.class),
          entry("estafette.MeasureTokens", WorkerMessage.MeasureTokens.class),
          entry("estafette.ContinueText", WorkerMessage.ContinueText.class),
          entry("estafette.UnloadScorer", WorkerMessage.UnloadScorer.class),
          entry("estafette.SetPace", WorkerMessage.SetPace.class),
          entry("estafette.Deal", WorkerMessage.Deal.class),
          entry("estafette.MayLeave", WorkerMessage.MayLeave.class),
          entry("estafette.LeftOut", WorkerMessage.LeftOut.class),
          entry(
              "org.estafette.actor.node.WorkerMessage$Admitted",
              WorkerMessage.PeerRegistered.class),
          entry("org.estafette.actor.node.WorkerMessage$GoOn", WorkerMessage.Resume.class),
          entry("org.estafette.actor.node.WorkerMessage$Halt", WorkerMessage.Pause.class),
          entry("org.estafette.actor.node.WorkerMessage$Kill", WorkerMessage.Kill.class),
          entry("org.estafette.actor.node.WorkerMessage$Mishap", WorkerMessage.InjectFault.class),
          entry(
              "org.estafette.actor.node.WorkerMessage$NeighbourPull",
              WorkerMessage.NeighbourPull.class),
          entry(
              "org.estafette.actor.node.WorkerMessage$Neighbours", WorkerMessage.LiveWorkers.class),
          entry(
              "org.estafette.actor.node.WorkerMessage$ParametersWanted",
              WorkerMessage.ParametersWanted.class),
          entry(
              "org.estafette.actor.node.WorkerMessage$ReportAgain",
              WorkerMessage.RegisterAgain.class),
          entry("org.estafette.actor.node.WorkerMessage$RunOver", WorkerMessage.RunOver.class),
          entry("org.estafette.actor.node.WorkerMessage$Welcome", WorkerMessage.Registered.class),
          // Between a member and the server's node, about the member's route.
          entry("estafette.Probe", RouteService.Probe.class),
          entry("estafette.Probed", RouteService.Probed.class),
          entry("estafette.Reserve", RouteService.Reserve.class),
          entry("estafette.Reserved", RouteService.Reserved.class),
          entry("estafette.OpenGateway", RouteService.OpenGateway.class),
          entry("estafette.GatewayOpened", RouteService.GatewayOpened.class),
          // Between nodes that may have the server, and between nodes with management.
          entry("org.estafette.actor.node.Succession$RunOver", FailoverNotice.RunOver.class),
          entry("org.estafette.actor.node.RunSign$There", ManagementLocator.Located.class),
          entry("org.estafette.actor.node.RunSign$Where", ManagementLocator.Locate.class));

  private static final Map<Class<?>, String> NAMES =
      MESSAGES.entrySet().stream()
          .collect(Collectors.toMap(Map.Entry::getValue, Map.Entry::getKey));

  private WireNames() {}

  /**
   * The manifest of a message class.
   *
   * @throws IllegalArgumentException if it has none
   */
  static String of(Class<?> message) {
    String name = NAMES.get(message);
    if (name == null) {
      throw new IllegalArgumentException(
          message.getName() + " has no serialization manifest (expected one in WireNames)");
    }
    return name;
  }

  /**
   * The message class for a manifest.
   *
   * @throws IllegalArgumentException if this release has none
   */
  static Class<? extends ControlMessage> message(String name) {
    Class<? extends ControlMessage> message = MESSAGES.get(name);
    if (message == null) {
      throw new IllegalArgumentException(
          "message "
              + name
              + " (expected one that this release knows): it comes from a node of a newer release,"
              + " which continues without an answer");
    }
    return message;
  }
}
