package org.estafette.actor.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.estafette.actor.https.Caller;
import org.estafette.actor.https.Dialer;
import org.estafette.actor.https.MessageSocket;
import org.estafette.actor.https.Services;
import org.estafette.actor.protocol.RunDescription;
import org.estafette.channel.Endpoint;
import org.estafette.channel.ProbeResponder;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.setting.Settings;
import org.estafette.training.files.FileSource;
import org.estafette.training.run.TestKeys;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Both sides of the decision whether an invited node is a member, without a run. */
@Tag("system")
class DirectTrialTest {
  private static final long RUN = 4711;
  private static final InetAddress HERE = InetAddress.getLoopbackAddress();

  private final ServerSocket control = new ServerSocket(0, 5, HERE);
  private final ProbeResponder tensors = ProbeResponder.open("127.0.0.1", 0, RUN);
  private final RunDescription run =
      new RunDescription(
          RUN,
          1,
          "",
          new Endpoint("there", "/none", 1, "127.0.0.1:" + tensors.port(), 65504, 0, 0),
          null,
          "tiny",
          "127.0.0.1:" + control.getLocalPort(),
          "",
          RUN,
          false);
  private final List<String> called = new ArrayList<>();
  private String host = "auto";
  private boolean granted = true;

  DirectTrialTest() throws IOException {}

  @AfterEach
  void close() throws IOException {
    control.close();
    tensors.close();
  }

  private Services.Call call(String direct, String name) {
    var config =
        ConfigReader.read(
            null, Map.of("gateway.direct", direct, "security.keys", TestKeys.folder().toString()));
    return Objects.requireNonNull(
        new DirectCalls(config, run, () -> 1).forCallers(_ -> granted).get(name));
  }

  private DirectTrial.Outcome trial(String direct, InetAddress seen) throws IOException {
    Dialer dialer =
        new Dialer() {
          @Override
          public byte[] call(String name, byte[] request) throws IOException {
            called.add(name);
            return DirectTrialTest.this
                .call(direct, name)
                .answer(new Caller("0123abcd", seen), request);
          }

          @Override
          public FileSource files() {
            throw new UnsupportedOperationException();
          }

          @Override
          public MessageSocket connect() {
            throw new UnsupportedOperationException();
          }

          @Override
          public String address() {
            return "gateway";
          }

          @Override
          public void alsoTry(String host) {}

          @Override
          public void close() {}
        };
    var plan = new WorkerRole.Plan("gateway", host, 0, "b", 1, 0, Settings.NONE, notice -> {});
    return DirectTrial.run(dialer, plan, ConfigReader.read(null, Map.of()));
  }

  private String reason(String direct, InetAddress seen) throws IOException {
    return ((DirectTrial.Guest) trial(direct, seen)).reason();
  }

  private DirectCalls.Verdict join(String direct, int tcp, int udp, byte[] token)
      throws IOException {
    byte[] request = DirectCalls.write(new DirectCalls.Join(tcp, udp, token, true, true));
    return DirectCalls.read(
        call(direct, DirectCalls.JOIN).answer(new Caller("0123abcd", HERE), request),
        DirectCalls.Verdict.class);
  }

  @Test
  void anInvitationForGuestsShouldGetNoKeysEvenIfItsNodeAsks() throws IOException {
    granted = false;
    DirectCalls.Verdict verdict =
        join("always", control.getLocalPort(), tensors.port(), new byte[16]);
    assertThat(verdict.refusal()).contains("--members");
    assertThat(verdict.keys()).isNull();
  }

  @Test
  void onlyAnUnansweredCheckShouldBeWorthAnotherTrial() throws IOException {
    assertThat(((DirectTrial.Guest) trial("never", HERE)).unanswered()).isFalse();
    control.close();
    assertThat(((DirectTrial.Guest) trial("private", HERE)).unanswered()).isTrue();
  }

  /** A port of this test that greets with these bytes. */
  private int greeting(byte[] bytes) {
    Thread.startVirtualThread(() -> {
      try (Socket socket = control.accept()) {
        socket.getOutputStream().write(bytes);
      } catch (IOException e) {
        // The test is over.
      }
    });
    return control.getLocalPort();
  }

  @Test
  void aNodeThatReachesAndIsReachedIsAMember() throws IOException {
    DirectTrial.Outcome outcome = trial("private", HERE);
    assertThat(outcome).isInstanceOf(DirectTrial.Member.class);
    DirectTrial.Member member = (DirectTrial.Member) outcome;
    assertThat(member.cluster()).hasToString(run.address());
    assertThat(member.host()).isEqualTo("127.0.0.1");
  }

  @Test
  void aNodeThatIsSeenAtAnotherAddressIsAGuestWithoutBeingDialed() throws IOException {
    host = "127.0.0.2";
    assertThat(reason("always", HERE)).contains("behind a router or proxy", "127.0.0.1");
    assertThat(called).containsOnly(DirectCalls.OFFER);
  }

  @Test
  void theRunsSettingDecidesBeforeAnythingIsDialed() throws IOException {
    assertThat(reason("never", HERE)).contains("gateway.direct = never");
    assertThat(reason("private", InetAddress.ofLiteral("203.0.113.7"))).contains("not private");
    assertThat(called).containsOnly(DirectCalls.OFFER);
  }

  @Test
  void aClosedPortOfTheClusterMakesAGuest() throws IOException {
    tensors.close();
    assertThat(reason("always", HERE)).startsWith("UDP packets to the coordinator");
    control.close();
    assertThat(reason("always", HERE)).contains("TCP port " + run.address());
    assertThat(called).containsOnly(DirectCalls.OFFER);
  }

  @Test
  void aCallerThatSkipsTheOfferIsStillRefused() throws IOException {
    byte[] token = {1};
    int tcp = greeting(DirectCalls.proof(token));
    assertThat(join("never", tcp, tensors.port(), token).refusal()).contains("never");
  }

  @Test
  void aPortThatOnlyRepeatsTheTokenProvesNothing() throws IOException {
    byte[] token = new byte[32];
    assertThat(join("always", greeting(token), tensors.port(), token).refusal())
        .isEqualTo("the coordinator cannot reach this machine");
  }

  @Test
  @Tag("nightly")
  void aNodeThatUdpDoesNotReachIsRefused() throws IOException {
    byte[] token = {1};
    try (ProbeResponder deaf = ProbeResponder.open("127.0.0.1", 0, RUN + 1)) {
      assertThat(join("always", greeting(DirectCalls.proof(token)), deaf.port(), token).refusal())
          .startsWith("UDP packets from the coordinator");
    }
  }

  @Test
  void aMalformedRequestIsRefused() {
    for (String request : List.of("", "null", "{}", "[1]", "{\"token\":\"AA==\",\"tcp\":70000}")) {
      assertThatThrownBy(() ->
              call("always", DirectCalls.JOIN)
                  .answer(new Caller("0123abcd", HERE), request.getBytes(StandardCharsets.UTF_8)))
          .as(request)
          .isInstanceOf(IOException.class);
    }
  }
}
