package org.estafette.cli.manage;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.estafette.cli.InProcessCli;
import org.estafette.cli.InProcessCli.Result;
import org.estafette.cli.process.ExitStatus;
import org.estafette.training.invitation.GatewayAddress;
import org.estafette.training.invitation.GivenInvitation;
import org.estafette.training.invitation.Invitation;
import org.estafette.training.invitation.InvitationFile;
import org.estafette.training.invitation.Invitations;
import org.estafette.training.run.TinyRuns;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code train --invite} and {@code estafette invite}. */
@Timeout(180)
@Tag("system")
final class InviteCommandTest {
  private static final String[] INVITE = {
    "--invite", "--port", "0", "--set", "gateway.bind-host=127.0.0.1"
  };

  @TempDir Path dir;

  private Result train(String folder, int tokens, String[] options, String... more)
      throws IOException {
    List<String> args = new ArrayList<>(List.of("train", "--plain", "--workers", "1"));
    args.addAll(List.of("--out", dir.resolve(folder).toString()));
    TinyRuns.settings(TinyRuns.text(dir), "tokens", "" + tokens, "management.port", "0")
        .forEach((k, v) -> args.addAll(List.of("--set", k + "=" + v)));
    args.addAll(List.of(options));
    args.addAll(List.of(more));
    return InProcessCli.call(args.toArray(String[]::new));
  }

  private Result invite(String... args) {
    return InProcessCli.call(
        Stream.concat(Stream.of("invite", "--run", dir.resolve("run").toString()), Stream.of(args))
            .toArray(String[]::new));
  }

  private static Invitation printed(Result result) {
    assertThat(result.status()).as(result.err()).isZero();
    Matcher line =
        Pattern.compile("  join      estafette node --join (\\w+)\n")
            .matcher(result.out() + result.err());
    assertThat(line.find()).as(result.out()).isTrue();
    return Invitation.parse(line.group(1));
  }

  private static void assertRefused(Result result, String reason) {
    assertThat(result.status()).as(result.err()).isEqualTo(ExitStatus.USAGE.code());
    assertThat(result.err()).contains(reason);
  }

  @Test
  void shouldKeepTheInvitationSecretAndValidAcrossAMoveAndAResume() throws IOException {
    Result first = train("run", 320, INVITE, "--json");
    Invitation invitation = printed(first);
    assertThat(first.out()).doesNotContain(invitation.text());
    assertThat(first.err()).contains("dashboard http://127.0.0.1");
    Path run = dir.resolve("run");
    Path file = InvitationFile.in(run);
    assertThat(file).hasContent(invitation.text());
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
        .isEqualTo("rw-------");
    String channelKey = Files.readString(run.resolve("gateway/keys/channel.key")).strip();
    try (Stream<Path> all = Files.walk(run)) {
      for (Path other : all.filter(f -> Files.isRegularFile(f) && !f.equals(file)).toList()) {
        String content = Files.readString(other, StandardCharsets.ISO_8859_1);
        assertThat(content).as("%s", other).doesNotContain(invitation.text(), invitation.secret());
        assertThat(content.contains(channelKey)).isEqualTo(other.endsWith("channel.key"));
      }
    }
    Files.move(run, dir.resolve("moved"));
    Invitation again =
        printed(train("moved", 640, new String[] {"--resume", "--host", "https://ml.example/a"}));
    assertThat(again)
        .isEqualTo(invitation.at(List.of(GatewayAddress.parse("https://ml.example/a", 0))));
    assertThat(Invitations.ofRun(dir.resolve("moved")).orElseThrow().port())
        .isEqualTo(invitation.addresses().getFirst().port());
  }

  @Test
  void shouldMakeListAndRevoke() throws IOException {
    Invitation own = printed(train("run", 320, INVITE));
    Invitation anna = printed(invite("--label", "anna", "--expires", "2h"));
    assertThat(anna.addresses()).isEqualTo(own.addresses());
    Path file = dir.resolve("bo.txt");
    Result written = invite("--host", "203.0.113.7:443", "--out", file.toString());
    Invitation bo = GivenInvitation.find("file:" + file, Map.of()).orElseThrow();
    assertThat(bo.addresses()).containsExactly(GatewayAddress.of("203.0.113.7", 443));
    assertThat(written.out()).doesNotContain(bo.text());

    assertThat(invite("revoke", "anna").out()).contains(anna.id());
    assertThat(invite("revoke", own.text()).out()).contains(own.id());
    assertThat(InvitationFile.in(dir.resolve("run"))).doesNotExist();
    assertThat(invite("list").out())
        .containsPattern(anna.id() + " +revoked .* anna")
        .containsPattern(own.id() + " +revoked .* never")
        .containsPattern(bo.id() + " +valid");
    assertRefused(invite("revoke", "carl"), "has no invitation carl");
    assertRefused(invite("--expires", "2"), "with its unit");
    assertRefused(invite("--out", file.toString()), "a new file");
    assertRefused(invite("--label", "anna", "list"), "expected only --run");

    assertThat(train("run", 640, new String[] {"--resume"}).out()).doesNotContain("est1");
    assertThat(printed(train("run", 960, INVITE, "--resume")).id()).isNotEqualTo(own.id());
  }

  @Test
  void shouldPrintTheKeysInTheJoinLineOfARunWithoutGateway() throws IOException {
    Path keys = dir.resolve("my keys");
    InProcessCli.call("keys", "create", "--out", keys.toString());
    assertThat(train("run", 320, new String[] {"--keys", keys.toString()}).out())
        .containsPattern("node --join 127.0.0.1:[0-9]+ --keys " + Pattern.quote("'" + keys + "'"));
    assertRefused(invite(), "has no gateway");
    Result invited = train("run", 640, INVITE, "--resume");
    printed(invited);
    assertThat(invited.out()).contains("dashboard https://");
    assertThat(dir.resolve("run/gateway/keys")).doesNotExist();
  }

  @Test
  void shouldWriteNothingForADryRunOrARefusal() throws IOException {
    assertThat(train("run", 320, INVITE, "--dry-run").out())
        .contains("  gateway   127.0.0.1:")
        .doesNotContain("est1");
    assertRefused(train("run", 320, INVITE, "--host", "http://a"), "https://HOST");
    assertRefused(train("run", 320, INVITE, "--set", "data.path=" + dir), "inside its data");
    assertThat(dir.resolve("run")).doesNotExist();
  }

  @Test
  void shouldSayThatASimulationHasNoGateway() throws IOException {
    List<String> args =
        new ArrayList<>(List.of("simulate", "--out", dir.resolve("run").toString()));
    TinyRuns.settings(TinyRuns.text(dir), "tokens", "320", "gateway.enabled", "true")
        .forEach((k, v) -> args.addAll(List.of("--set", k + "=" + v)));
    assertThat(InProcessCli.call(args.toArray(String[]::new)).out())
        .contains("no effect in this run: gateway.*");
    assertRefused(invite(), "has no gateway");
  }

  @Test
  void shouldNotQuoteAnInvitationInTheWrongPlace() throws IOException {
    List<GatewayAddress> here = List.of(GatewayAddress.of("127.0.0.1", 9));
    String text = Invitations.inMemory().issue(here, null, "").text();
    String tail = text.substring(60);
    for (Result result :
        List.of(
            InProcessCli.call("node", text),
            InProcessCli.call("node", "--join", text.substring(0, 60), tail),
            InProcessCli.call("node", "--workers", text),
            InProcessCli.call("train", "--invite", text),
            train("run", 320, new String[] {"--join", text}))) {
      assertThat(result.status()).isEqualTo(ExitStatus.USAGE.code());
      assertThat(result.out() + result.err()).doesNotContain(tail);
    }
  }
}
