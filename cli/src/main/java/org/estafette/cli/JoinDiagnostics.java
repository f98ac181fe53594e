package org.estafette.cli;

import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.estafette.actor.cluster.JoinCheck;
import org.estafette.actor.cluster.RouteRequest;
import org.estafette.actor.cluster.WorkerRole;
import org.estafette.actor.discovery.AddressProbe;
import org.estafette.actor.discovery.AddressSource;
import org.estafette.actor.discovery.AddressSources;
import org.estafette.actor.discovery.HostPort;
import org.estafette.actor.discovery.JoinException;
import org.estafette.actor.discovery.LocalAddress;
import org.estafette.actor.discovery.LookupException;
import org.estafette.actor.discovery.ProbeResult;
import org.estafette.cli.node.JoinTarget;
import org.estafette.notice.Notice;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.Request;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.setting.Settings;
import org.jspecify.annotations.Nullable;

/**
 * The part of {@code doctor} that checks whether this machine can join a run.
 *
 * @param host address of this node; "auto" for the one from which the cluster is reached
 * @param port of this node; 0 for a free one
 * @param workers 0 to choose their number
 */
record JoinDiagnostics(
    String host, int port, int workers, RouteRequest.Mode mode, JoinCheck.Listener listener) {
  private static final int PROBE_MILLIS = 3000;

  void diagnose(JoinTarget target, Request request) {
    Settings quick =
        ConfigReader.set(Map.of("akka.loglevel", "OFF"))
            .withDerived(
                "cluster.timeout", "1ms", "a gateway that does not answer is not waited for");
    Settings settings = request.given().over(quick).over(ofNode(request.file()));
    if (target.invitation() != null) {
      check(target, host, settings);
      return;
    }
    RunConfig config = Request.of(settings).resolve();
    List<HostPort> found;
    try (AddressSource source = AddressSources.parse(target.where(), config.source())) {
      found = source.lookUp();
      listener.report(true, "addresses", found.toString());
    } catch (LookupException e) {
      listener.report(false, "addresses", String.valueOf(e.getMessage()));
      return;
    }
    for (HostPort one : found) {
      diagnose(one, settings, !config.network().security().open());
    }
  }

  /** The keys of a file that concern a joining node. The others are the run's to choose. */
  private static Settings ofNode(@Nullable Settings file) {
    return file == null
        ? Settings.NONE
        : file.filter(s -> s.key().matches("(cluster|channel|security)\\..*"));
  }

  private void diagnose(HostPort one, Settings settings, boolean tls) {
    String self;
    try {
      self = host.equals("auto") ? LocalAddress.towards(one) : host;
    } catch (JoinException e) {
      listener.report(false, one.toString(), String.valueOf(e.getMessage()));
      return;
    }
    ProbeResult finding = new AddressProbe(self, tls, PROBE_MILLIS).probe(one);
    listener.report(finding.isOk(), "port", finding.sentence());
    if (finding.isOk()) {
      check(new JoinTarget(one.toString(), null), self, settings);
    }
  }

  private void check(JoinTarget target, String self, Settings settings) {
    String key = "doctor-" + ProcessHandle.current().pid();
    Consumer<Notice> screen = notice -> System.out.println("     " + notice.indented());
    var plan = new WorkerRole.Plan(target.where(), self, port, key, workers, 0, settings, screen);
    JoinCheck.run(plan.routed(new RouteRequest(mode, target.invitation())), listener);
  }
}
