package org.estafette.actor.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.util.Map;
import org.estafette.actor.protocol.ServerMessage;
import org.junit.jupiter.api.Test;

final class ControlCodecTest {
  @Test
  void noMessageShouldBeOpenedToGuestsUnnoticed() {
    assertThat(ControlCodec.FROM_GUEST.names())
        .containsExactlyInAnyOrder(
            "Attach",
            "Deregister",
            "Enrol",
            "EnrolHost",
            "Evaluated",
            "FaultReport",
            "Hello",
            "HostFaultReport",
            "HostLeft",
            "HostLinkFailed",
            "HostLinkMeasured",
            "Keys",
            "Leaving",
            "LinkReport",
            "LoopBegun",
            "Mixed",
            "ModelReceived",
            "NeighbourRefused",
            "NoParameters",
            "NodeFailed",
            "OutOfData",
            "PullRequest",
            "Rewired",
            "Sampled",
            "Telemetry",
            "ToNeighbour",
            "WantsToLeave",
            "Tried",
            "StillTraining",
            "Wasted",
            "WorkerEnded",
            "WorkerPaused");
    assertThat(ControlCodec.FROM_GATEWAY.names())
        .containsExactlyInAnyOrder(
            "ContinueText",
            "Assign",
            "Ended",
            "EvaluateCopy",
            "Graded",
            "HostDropped",
            "HostRegistered",
            "HostRunOver",
            "InjectFault",
            "InjectHostFault",
            "Keys",
            "Kill",
            "MayLeave",
            "LeftOut",
            "Excused",
            "KeepWaiting",
            "LoopNoted",
            "ScriptPlaced",
            "MeasureHeldOut",
            "MeasureHostLink",
            "MeasureTokens",
            "MoreTokens",
            "NeighbourPull",
            "ParametersWanted",
            "Pause",
            "PeerRegistered",
            "Peers",
            "Ping",
            "PrepareScorer",
            "Refused",
            "RegisterAgain",
            "Registered",
            "Replaced",
            "Resume",
            "RunNamed",
            "RunOver",
            "SetPace",
            "UnloadScorer",
            "Standbys",
            "Welcome");
  }

  @Test
  void aMessageThatIsNotForThisDirectionShouldBeRefused() {
    assertThatThrownBy(() -> read(new LinkMessage.Ended("finished")))
        .isInstanceOf(ProtocolException.class)
        .hasMessageContaining("unknown name");
  }

  @Test
  void anUnknownTopicShouldBeRefused() {
    assertThatThrownBy(() -> read(new ServerMessage.Keys(7, 0, 1, 1, 1, 0, 0, "none", Map.of())))
        .isInstanceOf(ProtocolException.class)
        .hasMessageContaining("topic");
  }

  private static Object read(Object message) throws ProtocolException {
    byte[] bytes = ControlCodec.FROM_GUEST.write(Envelope.of(message));
    return ControlCodec.FROM_GUEST.read(ByteBuffer.wrap(bytes)).message();
  }
}
