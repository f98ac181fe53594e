package org.estafette.actor.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.estafette.actor.protocol.RunDescription;
import org.estafette.cache.UserCache;
import org.estafette.channel.Endpoint;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.files.FileSource;
import org.estafette.training.invitation.GatewayAddress;
import org.estafette.training.invitation.Invitation;
import org.estafette.training.invitation.Invitations;
import org.estafette.training.process.EngineProcess;
import org.estafette.training.python.PlayedMachine;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What an invited node tells of itself when it cannot take part. */
final class FailureReportTest {
  private static final Invitation INVITATION =
      Invitations.inMemory().issue(List.of(GatewayAddress.of("127.0.0.1", 1)), null, "");

  private static WorkerRole.Plan invited(Map<String, String> own) {
    return new WorkerRole.Plan("gateway", "auto", 0, "b", 1, 0, ConfigReader.set(own), _ -> {})
        .routed(new RouteRequest(RouteRequest.Mode.TLS, INVITATION));
  }

  private static String report(Map<String, String> own, String error) {
    return FailureReport.of("", invited(own), new ConfigException(error)).reason();
  }

  @Test
  void shouldNotQuoteItsOwnData() {
    assertThat(report(Map.of("data.path", "notes.csv"), "notes.csv has the column diagnosis"))
        .doesNotContain("notes", "diagnosis")
        .contains("shown only on that node");
  }

  @Test
  void shouldNotNameItsFolders() {
    String error = UserCache.fetched() + " is full, and /srv/secret/base differs";
    assertThat(report(Map.of("model.init", "/srv/secret/base"), error))
        .matches("\\.\\.\\..files is full, and \\.\\.\\. differs");
  }

  @Test
  void shouldNotQuoteTheOutputOfItsEngine() {
    List<String> command = List.of("sh", "-c", "echo ImportError: /opt/secret/torch; exit 1");
    try (EngineProcess engine = EngineProcess.start("the engine", command, Map.of())) {
      Throwable failure = catchThrowable(engine::greeting);
      assertThat(failure).hasMessageContaining("/opt/secret");
      Throwable wrapped = new IllegalStateException(failure.getMessage(), failure);
      assertThat(FailureReport.of("", invited(Map.of()), wrapped).reason())
          .isEqualTo("the engine cannot be started; the details are shown only on that node");
    }
  }

  @Test
  void shouldNotListItsPythons(@TempDir Path dir) throws IOException {
    Endpoint server = new Endpoint("elsewhere", "none", 1, null);
    var run = new RunDescription(1, 1, "estafette.seed = 2", server, null, "run", "", "", 1, false);
    WorkerRole.Plan plan = invited(Map.of("engine", "torch"));
    try (PlayedMachine _ = new PlayedMachine(dir)) {
      Throwable refusal =
          catchThrowable(() -> JoinedParts.open(run, plan, new NoFiles(), false).close());
      assertThat(refusal).hasMessageContaining("PATH");
      assertThat(FailureReport.of("", plan, refusal).reason())
          .contains("`estafette engine install`")
          .doesNotContain("PATH");
    }
  }

  private static final class NoFiles implements FileSource {
    @Override
    public byte[] manifest() throws IOException {
      throw new FileNotFoundException();
    }

    @Override
    public InputStream open(String sha256, long from) throws IOException {
      throw new FileNotFoundException();
    }
  }
}
