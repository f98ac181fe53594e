package org.estafette.actor.cluster;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.estafette.actor.discovery.AddressAliases;
import org.estafette.actor.discovery.HostPort;
import org.estafette.actor.discovery.JoinException;
import org.estafette.actor.gateway.GuestLink;
import org.estafette.actor.https.Dialer;
import org.estafette.actor.https.PortLimits;
import org.estafette.actor.protocol.RunDescription;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.Request;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.config.setting.Settings;
import org.estafette.training.files.FileSource;
import org.estafette.training.files.FileSurvey;
import org.estafette.training.plan.EngineKind;
import org.estafette.training.record.PlainText;
import org.jspecify.annotations.Nullable;

/**
 * Takes the steps of a join with the code of a node, up to the start of its workers. It neither
 * enters the cluster nor registers, so the run does not change.
 */
public final class JoinCheck {
  private static final Duration ASK_TIMEOUT = Duration.ofSeconds(8);
  private static final int PROBE_MILLIS = 2000;
  private static final int LINE = 2000;

  private final Listener listener;

  /** What a failure is about. */
  private String step = "gateway";

  private boolean entered;

  public interface Listener {
    void report(boolean ok, String what, String found);
  }

  private JoinCheck(Listener listener) {
    this.listener = listener;
  }

  /**
   * Checks a join, and stops at the first step that fails. Files that the node lacks are fetched
   * into its cache, because only they tell how much memory the model needs.
   *
   * @param plan with an invitation, or with one {@code HOST:PORT} and this node's address
   */
  public static void run(WorkerRole.Plan plan, Listener listener) {
    JoinCheck check = new JoinCheck(listener);
    try (RouteChoice choice = new RouteChoice(plan)) {
      RouteChoice.Way way = choice.choose();
      while (way instanceof RouteChoice.AsMember member) {
        try {
          check.asMember(member.plan());
          return;
        } catch (RuntimeException e) {
          way = choice.after(member, check.entered, e);
        }
      }
      if (way instanceof RouteChoice.AsGuest guest) {
        check.asGuest(guest, plan);
      }
    } catch (IOException | RuntimeException e) {
      check.report(false, Objects.requireNonNullElse(e.getMessage(), e.toString()));
    }
  }

  private void report(boolean ok, String found) {
    listener.report(ok, step, PlainText.line(found, LINE));
  }

  private void asMember(WorkerRole.Plan given) {
    step = "keys";
    WorkerRole.Plan plan = KeySearch.complete(given);
    step = "coordinator";
    String host = plan.access().host();
    Settings settings = plan.overrides().withOption("--host", "cluster.host", host);
    RunConfig own = Request.of(settings).resolve();
    ActorSystem<Void> system =
        NodeActorSystem.start(
            Behaviors.empty(), own, host, plan.access().port(), List.of(WorkerRole.CLUSTER_ROLE));
    try {
      HostPort target = HostPort.parse(plan.access().join()).orElseThrow();
      RunDescription run = describe(system, target, host, own);
      entered = true;
      report(true, run.title() + " answers as " + run.address() + " and reaches " + host);
      release(run);
      step = "keys";
      String keys =
          KeyDifference.between(run.keys(), own.network().security(), plan.access().join());
      if (!keys.isEmpty()) {
        throw new ConfigException(keys);
      }
      report(
          true,
          own.network().security().keys().isEmpty()
              ? "the cluster is open: neither this node nor the run uses keys"
              : "the run accepts this node's keys");
      step = "route";
      MemberRoute.Found route = new MemberRoute(system, run, plan.access().route()).find(own);
      report(true, route.text());
      step = "tensors";
      report(true, TensorTrial.run(run, route.channel(run, settings, plan.offer().key()), own));
      step = "files";
      FileSource files = new MemberFiles(system, run::address);
      parts(run, plan.with(settings), files, route.packet() > 0);
    } finally {
      NodeActorSystem.end(system);
    }
  }

  private void asGuest(RouteChoice.AsGuest guest, WorkerRole.Plan plan) throws IOException {
    step = "route";
    report(true, guest.describe());
    Dialer gateway = guest.dialer();
    step = "gateway";
    RunDescription run = GuestLink.describe(gateway);
    if (!entered) {
      report(true, run.title() + " admits this node");
      release(run);
    }
    step = "tensors";
    // A path that loses full segments passes small requests.
    gateway.call(DirectCalls.OFFER, new byte[PortLimits.REQUEST_BYTES / 2]);
    gateway.connect().close();
    report(true, "a WebSocket opens, and a large request arrives");
    JoinedParts.checkGuest(run, plan);
    parts(run, plan, gateway.files(), false);
  }

  private void release(RunDescription run) {
    step = "release";
    run.checkProtocol();
    report(true, "its release " + run.release() + " is compatible with this one");
  }

  private void parts(
      RunDescription run, WorkerRole.Plan plan, FileSource files, boolean ownDriver) {
    step = "files";
    List<FileSurvey.Finding> findings = JoinedParts.survey(run, plan, files);
    findings.forEach(finding -> report(finding.ok(), finding.text()));
    if (!findings.stream().allMatch(FileSurvey.Finding::ok)) {
      return;
    }
    step = "model";
    if (EngineKind.of(ConfigReader.joined(run.config(), plan.overrides())) == EngineKind.SCRIPT) {
      report(
          true,
          "not checked: this run's workers are your own program, which `node` needs after --");
      return;
    }
    try (NodeWork work = JoinedParts.work(run, plan, files, ownDriver)) {

      report(true, work.ability() + ": " + work.facts("").hardware());
    }
  }

  /**
   * @throws JoinException if the coordinator does not answer; it says why
   */
  private static RunDescription describe(
      ActorSystem<Void> system, HostPort target, String host, RunConfig own) {
    List<CompletableFuture<RunDescription>> answers = new ArrayList<>();
    for (HostPort name : AddressAliases.of(List.of(target), true)) {
      answers.add(DescriptionActor.ask(system, name, ASK_TIMEOUT).toCompletableFuture());
    }
    RunDescription run = firstOf(answers);
    if (run != null) {
      return run;
    }
    throw JoinException.temporary(
        TlsDiagnosis.mismatch(own.network().security(), target)
            .orElseGet(() -> AddressAliases.unanswered(target, host, PROBE_MILLIS).sentence()));
  }

  private static @Nullable RunDescription firstOf(List<CompletableFuture<RunDescription>> answers) {
    CompletableFuture<RunDescription> first = new CompletableFuture<>();
    answers.forEach(a -> a.thenAccept(first::complete));
    CompletableFuture.allOf(answers.toArray(CompletableFuture[]::new))
        .whenComplete((done, failure) -> first.cancel(false));
    try {
      return first.get(ASK_TIMEOUT.toSeconds() * 2, TimeUnit.SECONDS);
    } catch (ExecutionException | TimeoutException | CancellationException e) {
      return null;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return null;
    }
  }
}
