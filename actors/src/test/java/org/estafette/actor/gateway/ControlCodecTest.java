package org.estafette.actor.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import org.estafette.actor.protocol.ServerMessage;
import org.junit.jupiter.api.Test;

/** The names and fields on a link are a format that released guests rely on. */
final class ControlCodecTest {
  @Test
  void noNameShouldChangeAndNoneShouldBeOpenedToGuestsUnnoticed() {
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
            "HasParameters",
            "Wasted",
            "WorkerEnded",
            "WorkerPaused");
    assertThat(ControlCodec.FROM_GATEWAY.names())
        .containsExactlyInAnyOrder(
            "ContinueText",
            "Deal",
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
            "LoopNoted",
            "ScriptPlaced",
            "MeasureHeldOut",
            "MeasureHostLink",
            "MeasureTokens",
            "ModelPromised",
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
  void whatANewerReleaseAddsShouldBeIgnored() throws ProtocolException {
    record Hello(long run, String node, String added) {}
    record Added(int slot) {}
    assertThat(read(new Hello(7, "laptop", "more")))
        .contains(new LinkMessage.Hello(7, "laptop", 0));
    assertThat(read(new Added(1))).isEmpty();
  }

  @Test
  void anUnknownTopicShouldBeRefused() {
    assertThatThrownBy(() -> read(new ServerMessage.Keys(7, 0, 1, 1, 1, 0, 0, "none", Map.of())))
        .isInstanceOf(ProtocolException.class)
        .hasMessageContaining("topic");
  }

  private static Optional<Object> read(Object message) throws ProtocolException {
    byte[] bytes = ControlCodec.FROM_GUEST.write(Envelope.of(message));
    return ControlCodec.FROM_GUEST.read(ByteBuffer.wrap(bytes)).map(Envelope::message);
  }
}
