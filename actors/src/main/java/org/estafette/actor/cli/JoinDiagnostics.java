package org.estafette.actor.cli;

import com.typesafe.config.ConfigRenderOptions;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.estafette.actor.cluster.JoinCheck;
import org.estafette.actor.cluster.RouteRequest;
import org.estafette.actor.cluster.WorkerRole;
import org.estafette.actor.config.ConfigReader;
import org.estafette.actor.config.RunConfig;
import org.estafette.actor.discovery.AddressProbe;
import org.estafette.actor.discovery.AddressSource;
import org.estafette.actor.discovery.AddressSources;
import org.estafette.actor.discovery.HostPort;
import org.estafette.actor.discovery.JoinException;
import org.estafette.actor.discovery.LocalAddress;
import org.estafette.actor.discovery.LookupException;
import org.estafette.actor.discovery.ProbeResult;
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

  /**
   * @param conf configuration of this node; null for the defaults
   * @param given the settings of this node
   */
  void diagnose(JoinTarget target, @Nullable Path conf, Map<String, String> given) {
    Map<String, String> settings = conf == null ? new LinkedHashMap<>() : ofNode(conf);
    settings.put("akka.loglevel", "OFF");
    settings.put("cluster.timeout", "1ms"); // A gateway that does not answer is not waited for.
    settings.putAll(given);
    if (target.invitation() != null) {
      check(target, host, settings);
      return;
    }
    RunConfig config = ConfigReader.read(null, settings);
    List<HostPort> found;
    try (AddressSource source = AddressSources.parse(target.where(), config.source())) {
      found = source.lookUp();
      listener.report(true, "addresses", found.toString());
    } catch (LookupException e) {
      listener.report(false, "addresses", String.valueOf(e.getMessage()));
      return;
    }
    for (HostPort one : found) {
      diagnose(one, settings, !config.network().security().keys().isEmpty());
    }
  }

  /** The keys of a file that concern a joining node. The others are the run's to choose. */
  private static Map<String, String> ofNode(Path conf) {
    Map<String, String> settings = new LinkedHashMap<>();
    for (var entry : ConfigReader.read(conf, Map.of()).source().entrySet()) {
      String key = entry.getKey().replaceFirst("^estafette\\.", "");
      if (key.startsWith("akka.")
          || (key.matches("(cluster|channel|security)\\..*") && ConfigReader.sets(conf, key))) {
        settings.put(key, entry.getValue().render(ConfigRenderOptions.concise()));
      }
    }
    return settings;
  }

  private void diagnose(HostPort one, Map<String, String> settings, boolean tls) {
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

  private void check(JoinTarget target, String self, Map<String, String> settings) {
    String key = "doctor-" + ProcessHandle.current().pid();
    WorkerRole.Plan plan =
        new WorkerRole.Plan(
            target.where(),
            self,
            port,
            key,
            workers,
            0,
            settings,
            notice -> System.out.println("     " + notice.indented()));
    JoinCheck.run(plan.routed(new RouteRequest(mode, target.invitation())), listener);
  }
}
